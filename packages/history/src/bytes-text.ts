const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"] as const;

/** Formats a size, such as `12.3 MiB`. Units are powers of 1024, as in options and limits, so `--memory 256M` is shown as `256 MiB`. */
export function bytesText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (Math.abs(value) >= 1023.5 && unit < units.length - 1) {
    value /= 1024;
    unit += 1;
  }
  return `${Number(value.toFixed(unit === 0 || Math.abs(value) >= 100 ? 0 : 1))} ${units[unit]}`;
}
