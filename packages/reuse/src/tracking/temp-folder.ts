/** The temporary folder of a process that runs user code. Each has its own, so no cache key may depend on its name. */
let own: string | undefined;

export function useTempFolder(folder: string): void {
  own = folder;
  Object.assign(process.env, { TMPDIR: folder, TEMP: folder, TMP: folder });
}

/** Replaces the folder's name by a placeholder, which no path can contain. */
export function withoutTempFolder(text: string): string {
  return own === undefined ? text : text.replaceAll(own, "\0TMPDIR");
}
