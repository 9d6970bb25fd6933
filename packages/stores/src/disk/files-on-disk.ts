/** Implements `Files` for a disk. */
import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import { hostname } from "node:os";
import { dirname, join, sep } from "node:path";
import {
  type Chunks,
  type FileState,
  type Files,
  type ListedFile,
  requestsAtATime,
  type StagedFile,
  unfinishedEnding,
} from "../files.js";
import { inParallel } from "../in-parallel.js";
import { osCodeOf } from "../os-error.js";
import { paced } from "../steps.js";
import { chunksOfFile } from "./file-chunks.js";
import { certainManifestHead, manifestParts } from "./manifest-files.js";
import { isFolderRemoved } from "./removed-folder.js";
import { syncFolderIfAny } from "./sync-folder.js";

export function filesOnDisk(root: string): Files {
  // Paths are not normalized, because `..` after a link leads elsewhere than the shortened path.
  const pathOf = (name: string): string => (name === "" ? root : `${root}/${name}`);
  const stat = async (name: string): Promise<FileState> => {
    const { size, mtimeMs } = await fs.promises.stat(pathOf(name));
    return { name, bytes: size, modifiedMs: mtimeMs };
  };
  async function* list(
    prefix: string,
    isWanted?: (folder: string) => boolean,
    after = "",
  ): AsyncGenerator<ListedFile[]> {
    const folder = prefix.slice(0, prefix.lastIndexOf("/") + 1);
    const entries = await fs.promises
      .readdir(pathOf(folder.slice(0, -1)), { withFileTypes: true })
      .catch(ignoring("ENOENT"));
    const page: ListedFile[] = [];
    for (const entry of entries ?? []) {
      const name = folder + entry.name;
      if (!name.startsWith(prefix)) continue;
      if (!entry.isDirectory()) {
        if (name > after) page.push({ name, stat: () => stat(name) });
      } else if (isWanted?.(`${name}/`) !== false) {
        yield page.splice(0);
        yield* list(`${name}/`, isWanted);
      }
    }
    yield page;
  }
  return {
    stat,
    list,
    isFolderRemoved: (name) => isFolderRemoved(pathOf(name)),
    async *read(file) {
      const path = pathOf(typeof file === "string" ? file : file.name);
      if (typeof file !== "string" || fs.existsSync(path)) yield* paced(chunksOfFile(path));
    },
    async note(name) {
      try {
        const text = fs.readFileSync(pathOf(name), "utf8");
        return { text, version: text, modifiedMs: fs.statSync(pathOf(name)).mtimeMs };
      } catch (error) {
        return ignoring("ENOENT")(error);
      }
    },
    head: async (name) => certainManifestHead(root, name),
    parts: (name) => paced(manifestParts(join(root, name))),
    makeFolder(name, recursive) {
      try {
        fs.mkdirSync(pathOf(name), { recursive });
      } catch (error) {
        ignoring("EEXIST")(error);
      }
    },
    write: (name, content) => writeWhole(pathOf(name), content),
    stage: (bytes) => stage(root, bytes),
    canCreate: async () => true,
    async remove(names) {
      const paths = names.map(pathOf);
      await inParallel(paths, requestsAtATime, (path) => fs.promises.unlink(path).catch(ignoring("ENOENT")));
      for (const folder of new Set(paths.map(dirname)))
        await fs.promises.rmdir(folder).catch(() => undefined);
    },
    contains: (folder) => isBelow(root, pathOf(folder)),
    machine: hostname,
    space() {
      const { bavail, blocks, bsize } = fs.statfsSync(root);
      return { bytes: blocks * bsize, freeBytes: bavail * bsize };
    },
  };
}

async function isBelow(root: string, folder: string): Promise<boolean> {
  const real = await Promise.all([root, folder].map((path) => fs.promises.realpath(path))).catch(
    ignoring("ENOENT"),
  );
  return real !== undefined && (real[1] + sep).startsWith(real[0] + sep);
}

async function writeWhole(path: string, content: Uint8Array | Chunks): Promise<void> {
  // An empty file is whole as soon as it exists.
  if (!("chunks" in content) && content.length === 0) return fs.writeFileSync(path, "");
  const unfinished = `${path}.${randomUUID()}${unfinishedEnding}`;
  const file = fs.openSync(unfinished, "wx");
  try {
    try {
      for await (const chunk of "chunks" in content ? content.chunks : [content])
        fs.writeFileSync(file, chunk);
    } finally {
      fs.closeSync(file);
    }
    fs.renameSync(unfinished, path);
  } catch (error) {
    fs.rmSync(unfinished, { force: true });
    throw error;
  }
}

async function stage(folder: string, bytes: Uint8Array): Promise<StagedFile> {
  const { link, mkdir, rename, rm, writeFile } = fs.promises;
  const partial = join(folder, `.${randomUUID()}.tmp`);
  const discard = (): Promise<void> => rm(partial, { force: true });
  const place = async (name: string, move: typeof link): Promise<void> => {
    // Hadoop checks a local file against this checksum, which an earlier file of that name may have left.
    if (move === rename || !fs.existsSync(join(folder, name)))
      await rm(join(folder, `.${name}.crc`), { force: true });
    await move(partial, join(folder, name)).catch(ignoring("EEXIST"));
    await syncFolderIfAny(folder);
  };
  if ((await mkdir(folder, { recursive: true })) !== undefined) await syncFolderIfAny(dirname(folder));
  await writeFile(partial, bytes, { flush: true }).catch(async (error: unknown) => {
    await discard();
    throw error;
  });
  // Create files with a hard link, because unlike a rename it never replaces an existing file.
  return { create: (name) => place(name, link), replace: (name) => place(name, rename), discard };
}

function ignoring(osCode: string): (error: unknown) => undefined {
  return (error) => {
    if (osCodeOf(error) !== osCode) throw error;
  };
}
