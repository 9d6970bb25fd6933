/** One version of a Delta table, found by replaying its log from the latest checkpoint ("Action Reconciliation"). */

import { unsupported } from "@fanfold/formats";
import { FanfoldError, type InputRange } from "@fanfold/job";
import { type FolderFiles, filesIn, inTurns, type Steps, wholeFile } from "@fanfold/stores";
import {
  type Action,
  type AddAction,
  decodedPath,
  type FileAction,
  logFolder,
  type Metadata,
  type Protocol,
  parseAction,
  versionName,
} from "./actions.js";
import { checkpointActions } from "./checkpoint-actions.js";
import { checkpointsIn, latestVersionIn, recentLog, versionOf } from "./log-listing.js";
import { logText, nextCommits } from "./log-texts.js";

export class Snapshot {
  /** The table's folder, without a final slash. */
  readonly root: string;
  /** The table's version; -1 if the table does not exist. */
  version = -1;
  /** The version of the latest checkpoint that is known to be intact; -1 for none. */
  checkpoint = -1;
  /** The size of that checkpoint's files, if this snapshot has read them. */
  checkpointBytes = 0;
  protocol: Protocol | undefined;
  metadata: Metadata | undefined;
  readonly files: Map<string, AddAction> = new Map();
  /** Set if a checkpoint had statistics in a form that `files` does not keep. */
  hasLostStatistics = false;
  /** Set if Spark wrote one of the commits since the checkpoint. */
  hasSparkCommit = false;
  /** The other actions that a checkpoint must keep: removed files, transactions and domains. */
  readonly #others = new Map<string, Action>();
  readonly #hasRemoved: boolean;

  private constructor(root: string, hasRemoved: boolean) {
    this.#hasRemoved = hasRemoved;
    this.root = root.replace(/\/$/, "");
  }

  /**
   * Reads a version. Removed files are most of a busy table's checkpoint, and are read from it only with `hasRemoved`.
   *
   * @throws `INPUT_NOT_FOUND` for a version that the log does not have, `INPUT_CORRUPT`, `INPUT_UNREADABLE`
   */
  static async of(
    root: string,
    version?: number,
    options?: { readonly hasRemoved?: true; readonly log?: FolderFiles | undefined },
  ): Promise<Snapshot> {
    const read = async (log: FolderFiles): Promise<Snapshot> => {
      const snapshot = new Snapshot(root, options?.hasRemoved ?? false);
      await snapshot.#advance(log, version);
      return snapshot;
    };
    if (options?.log !== undefined) return await read(options.log);
    const folder = `${root.replace(/\/$/, "")}/${logFolder}`;
    return await read(await recentLog(folder)).catch(async (error: unknown) => {
      // An earlier version, or one whose checkpoint is damaged, needs the beginning of the log.
      if (!isDamage(error)) throw error;
      return await read(await filesIn(folder));
    });
  }

  hasTransaction(appId: string): boolean {
    return this.#others.has(`txn ${appId}`);
  }

  /** Returns the version of an application's latest transaction; undefined if it has none. */
  transactionVersion(appId: string): number | bigint | undefined {
    return this.#others.get(`txn ${appId}`)?.txn?.version;
  }

  transactions(): NonNullable<Action["txn"]>[] {
    return [...this.#others.values()].flatMap(({ txn }) => txn ?? []);
  }

  /** Whether a file is in this version, or was removed by a commit that this snapshot has read. */
  hasListed(path: string): boolean {
    const key = keyOf({ path });
    return this.files.has(key) || this.#others.has(`remove ${key}`);
  }

  /** Yields the actions that make up this version. */
  *actions(): Generator<Action> {
    yield { protocol: this.protocol! };
    yield { metaData: this.metadata! };
    yield* this.#others.values();
    for (const add of this.files.values()) yield { add };
  }

  /** Reads the commits up to a version, by default the latest. */
  async update(version?: number): Promise<void> {
    const folder = `${this.root}/${logFolder}`;
    await this.#advance(await (this.version < 0 ? filesIn(folder) : recentLog(folder)), version);
  }

  async #advance(log: FolderFiles, version: number | undefined): Promise<void> {
    const folder = `${this.root}/${logFolder}`;
    const latest = latestVersionIn(log);
    if (latest < 0) return;
    const wanted = version ?? latest;
    if (wanted > latest) throw this.#lacks(wanted, `its latest version is ${latest}`);
    if (this.version < 0) {
      const usable = checkpointsIn(log).filter(([first]) => versionOf(first!) <= wanted);
      if (usable.length === 0 && !log.has(`${versionName(0)}.json`) && wanted < latest)
        throw this.#lacks(wanted, "that part of its log has been cleaned up");
      await this.#start(log, usable);
    }
    while (this.version < wanted) {
      const next = await nextCommits(folder, log, { first: this.version + 1, last: wanted });
      for (const { path, text } of next) await inTurns(this.#applyLines(path, text));
      this.version += next.length;
    }
    if (this.protocol === undefined || this.metadata === undefined)
      throw damaged(folder, "it has no protocol or no metadata");
  }

  /**
   * Reads the latest checkpoint that is intact. A writer that was killed may have left an empty or partial one. That does no
   * harm as long as the log still has the commits since an earlier checkpoint, or all of them.
   */
  async #start(log: FolderFiles, checkpoints: readonly (readonly string[])[]): Promise<void> {
    for (const [index, names] of checkpoints.entries()) {
      try {
        for (const name of names) await this.#readCheckpoint(await log.get(name)!());
        if (this.protocol === undefined || this.metadata === undefined)
          throw damaged(`${this.root}/${logFolder}/${names[0]}`, "it has no protocol or no metadata");
        this.version = versionOf(names[0]!);
        this.checkpoint = this.version;
        return;
      } catch (error) {
        const earlier = checkpoints[index + 1]?.[0];
        const next = earlier === undefined ? 0 : versionOf(earlier) + 1;
        const canReplay = next > versionOf(names[0]!) || log.has(`${versionName(next)}.json`);
        if (!isDamage(error) || !canReplay) throw error;
        this.checkpointBytes = 0;
        this.files.clear();
        this.#others.clear();
        [this.protocol, this.metadata] = [undefined, undefined];
      }
    }
  }

  async #readCheckpoint(range: InputRange): Promise<void> {
    const sidecars: string[] = [];
    this.checkpointBytes += range.fileBytes;
    if (range.path.endsWith(".json"))
      await inTurns(this.#applyLines(range.path, await logText(range), sidecars));
    else
      for await (const actions of checkpointActions(range, this.#hasRemoved))
        await inTurns(this.#apply(range.path, actions, sidecars));
    for (const path of sidecars) {
      const name = decodedPath(path.slice(path.lastIndexOf("/") + 1));
      await this.#readCheckpoint(await wholeFile(`${this.root}/${logFolder}/_sidecars/${name}`));
    }
  }

  #applyLines(path: string, bytes: Buffer, sidecars: string[] = []): Steps {
    function* actions(): Generator<Action> {
      for (let start = 0; start < bytes.length;) {
        const found = bytes.indexOf("\n", start);
        const end = found < 0 ? bytes.length : found;
        const line = bytes.toString("utf8", start, end);
        if (line.trim() !== "") yield parseAction(line);
        start = end + 1;
      }
    }
    return this.#apply(path, actions(), sidecars);
  }

  *#apply(path: string, actions: Iterable<Action>, sidecars: string[]): Steps {
    try {
      for (const { add, remove, protocol, metaData, txn, domainMetadata, sidecar, commitInfo } of actions) {
        if (add) {
          const [key, { path, partitionValues, size, modificationTime, stats, tags, deletionVector }] = [
            keyOf(add),
            add,
          ];
          if (!Number.isSafeInteger(size) || size <= 0) throw new Error(`${path} has no size`);
          this.files.set(key, {
            path,
            partitionValues,
            size,
            modificationTime,
            dataChange: false,
            stats,
            tags,
            deletionVector,
          });
          this.#others.delete(`remove ${key}`);
          if (add.stats_parsed && !stats) this.hasLostStatistics = true;
        }
        if (remove) {
          this.files.delete(keyOf(remove));
          this.#others.set(`remove ${keyOf(remove)}`, { remove });
        }
        if (txn) this.#others.set(`txn ${txn.appId}`, { txn });
        if (domainMetadata) this.#others.set(`domain ${domainMetadata.domain}`, { domainMetadata });
        if (commitInfo && /Spark|Databricks/.test(String(commitInfo["engineInfo"])))
          this.hasSparkCommit = true;
        if (sidecar) sidecars.push(sidecar.path);
        this.protocol = protocol ?? this.protocol;
        this.metadata = metaData ?? this.metadata;
        yield;
      }
    } catch (error) {
      throw damaged(path, (error as Error).message);
    }
  }

  #lacks(version: number, reason: string): FanfoldError {
    const message = `The Delta table ${this.root} has no version ${version}: ${reason}.`;
    return new FanfoldError("INPUT_NOT_FOUND", message, { details: { path: this.root } });
  }
}

function isDamage(error: unknown): boolean {
  return (
    error instanceof FanfoldError &&
    ["INPUT_CORRUPT", "INPUT_UNSUPPORTED", "INPUT_NOT_FOUND"].includes(error.code)
  );
}

/**
 * Returns the identity of a file action. The same file with a different deletion vector is a separate entry.
 */
export function keyOf({ path, deletionVector: vector }: Pick<FileAction, "path" | "deletionVector">): string {
  if (typeof path !== "string") throw new Error("a file has no path");
  const name = decodedPath(withoutFileScheme(path));
  return vector ? `${name}\0${vector.storageType}${vector.pathOrInlineDv}@${vector.offset ?? ""}` : name;
}

function withoutFileScheme(uri: string): string {
  return uri.replace(/^file:(?:\/\/(?:localhost)?)?(?=\/)/, "");
}

export function damaged(path: string, reason: string): FanfoldError {
  const details = { path, retry: "never" };
  return new FanfoldError("INPUT_CORRUPT", `${path} is not a valid part of a Delta table: ${reason}`, {
    details,
  });
}

/** Returns the location of a file that the log names. @throws `INPUT_UNSUPPORTED` for one in another kind of storage than the table */
export function locationOf(root: string, uri: string): string {
  if (!/^(?:[a-z][a-z\d+.-]*:)?\//i.test(uri)) return `${root}/${decodedPath(uri)}`;
  const location = decodedPath(
    withoutFileScheme(uri).replace(/^s3[an]?:/, root.startsWith("s3a:") ? "s3a:" : "s3:"),
  );
  const schemeOf = (path: string): string | undefined => /^([a-z][a-z\d+.-]+):/i.exec(path)?.[1];
  if (schemeOf(location) === schemeOf(root)) return location;
  throw unsupported(
    root,
    `is a Delta table with the file ${uri}, which is in another kind of storage than its log`,
  );
}
