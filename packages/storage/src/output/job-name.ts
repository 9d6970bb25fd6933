import { type Manifest, manifestName } from "../manifest.js";
import { siteOf } from "./output-site.js";

/** Returns the name of the job that published an output; `undefined` if there is none, or it cannot be read. */
export async function jobNameAt(out: string): Promise<string | undefined> {
  try {
    const { files } = await siteOf(out);
    // The name precedes the files in the manifest, so it is part of the head.
    return ((await files.head(manifestName)) as Partial<Manifest> | undefined)?.jobName;
  } catch {
    return undefined;
  }
}
