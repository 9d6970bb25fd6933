/**
 * Opens the folders in which Fanfold deletes and overwrites files without asking: the data folders of daemons, and that of a
 * local cluster. A marker file records that a folder is one of them. A folder without it is taken only if it is empty, or if
 * its content shows that a release without markers has used it for the same purpose.
 */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";

export type FolderKind = "worker" | "coordinator" | "cluster";

/** Tells whether the entry at a path looks as Fanfold leaves it. It may throw if not. */
type Shape = (path: string) => boolean;

interface Layout {
  readonly option: string;
  /** The entries that Fanfold changes. */
  readonly shapes: Readonly<Record<string, Shape>>;
  /** Tells whether a release has used a folder whose entries have their shapes. Other entries may then stay beside them. */
  readonly wasUsed: (has: (name: string) => boolean) => boolean;
}

const namedMax = 5;
/** File systems and desktops put these into any folder. The markers of other kinds do not count either. */
const neutral = /^(?:lost\+found|\.snapshots?|\.zfs|\.DS_Store|\.nfs\w+|fanfold-\w+-folder\.txt)$/;

const folderOf =
  (names: RegExp): Shape =>
  (path) =>
    readdirSync(path).every((name) => names.test(name) || neutral.test(name));
const fileWith =
  (content: RegExp): Shape =>
  (path) =>
    content.test(readFileSync(path, "latin1"));

const jobs = folderOf(/^j[\da-z]{8,9}[\da-f]{8,}$/);
const log: Shape = (path) =>
  readdirSync(path).some((name) => /^(?:log-[\da-f]+\.wal|members)$/.test(name)) || folderOf(/^$/)(path);
/** A checksum, and the header of V8's serialization. A crash of the machine may leave the file empty. */
const history = fileWith(/^(?:$|.{4}\xff)/s);
const ofDaemons: Layout["shapes"] = {
  lock: folderOf(/^(?:\d+|[\da-f-]{36})$/),
  "health.json": fileWith(/^(?:$|\{"url":"[^"]+\/healthz")/),
  credentials: (path) => fileWith(/"role": "(?:worker|coordinator)"/)(join(path, "identity.json")),
  bundles: folderOf(/^(?:[\da-f]{64}\b|removed-\d+$)/),
};

const layouts: Readonly<Record<FolderKind, Layout>> = {
  worker: {
    option: "--data-dir",
    shapes: {
      ...ofDaemons,
      jobs,
      held: jobs,
      records: jobs,
      tmp: folderOf(/^executor-\d+$/),
      members: folderOf(/^[\da-f]+\b/),
      "write-test": (path) => statSync(path).isFile(),
    },
    wasUsed: (has) => (has("jobs") && has("bundles")) || has("credentials"),
  },
  coordinator: {
    option: "--data-dir",
    shapes: {
      ...ofDaemons,
      replica: log,
      "replica.old": log,
      "replica.new": log,
      history,
      "history.part": history,
    },
    wasUsed: (has) => has("replica") || has("replica.old") || has("credentials"),
  },
  cluster: {
    option: "--dir",
    shapes: {
      "cluster.json": fileWith(/"coordinators": \[.*"--data-dir"/s),
      token: fileWith(/^\S{16,}\n$/),
      logs: folderOf(/^(?:[a-i]|w\d+)\.log$/),
      data: (path) =>
        readdirSync(path).every(
          (name) => fits(log, join(path, name, "replica")) || jobs(join(path, name, "jobs")),
        ),
    },
    wasUsed: (has) => has("cluster.json"),
  },
};

export function markerOf(dir: string, kind: FolderKind): string {
  return join(dir, `fanfold-${kind}-folder.txt`);
}

/**
 * Creates a private folder, or takes over an existing one. Call it before anything else writes there.
 *
 * @throws `FOLDER_MISMATCH` if it has files that Fanfold may not have written; `USAGE` if it cannot be used
 */
export function openOwnFolder(dir: string, kind: FolderKind): void {
  const names = entriesOf(dir);
  // A worker empties `bundles`, where a coordinator keeps the code of schedules and paused jobs.
  if (kind === "worker" && names.includes("replica") && fits(log, join(dir, "replica")))
    throw new FanfoldError(
      "FOLDER_MISMATCH",
      `${dir} already contains a coordinator's log. Give each daemon its own --data-dir.`,
    );
  if (existsSync(markerOf(dir, kind))) return;
  const own = checkedEntries(dir, names, layouts[kind]);
  try {
    for (const path of own.map((name) => join(dir, name))) chmodSync(path, statSync(path).mode & 0o7700);
  } catch {
    // The files belong to another user, who has chosen to share them.
  }
  // A folder that is shared with other files gets no marker, so it is checked at each start.
  if (own.length < names.length) return;
  try {
    writeFileSync(markerOf(dir, kind), "Fanfold manages this folder, and may delete what you put here.\n");
  } catch {
    // A daemon must start on a full disk in order to report it. The next start checks the entries again.
  }
}

function entriesOf(dir: string): readonly string[] {
  try {
    mkdirSync(dirname(dir), { recursive: true });
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    return readdirSync(dir).filter((name) => !neutral.test(name));
  } catch (cause) {
    const message = `${dir} cannot be used as a data folder: ${(cause as Error).message}.`;
    throw new FanfoldError("USAGE", message, { cause });
  }
}

/** Returns the entries that are Fanfold's. */
function checkedEntries(
  dir: string,
  names: readonly string[],
  { option, shapes, wasUsed }: Layout,
): readonly string[] {
  const known = names.filter((name) => Object.hasOwn(shapes, name));
  const own = known.filter((name) => fits(shapes[name]!, join(dir, name)));
  const atRisk = wasUsed((name) => own.includes(name)) ? known : names;
  const foreign = atRisk.filter((name) => !own.includes(name));
  if (foreign.length === 0) return own;
  const shown = [...foreign.slice(0, namedMax), ...(foreign.length > namedMax ? ["…"] : [])].join(", ");
  throw new FanfoldError(
    "FOLDER_MISMATCH",
    `${dir} has files that Fanfold did not write (${shown}), and Fanfold deletes files in its own folders. Nothing was changed. Give ${option} a new or empty folder, such as ${join(dir, "fanfold")}.`,
    { details: { path: dir } },
  );
}

function fits(shape: Shape, path: string): boolean {
  try {
    return shape(path);
  } catch {
    return false;
  }
}
