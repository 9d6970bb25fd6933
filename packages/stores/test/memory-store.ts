/** An object store in memory that can hold back its answers, as if their receiver were frozen. */

import { randomUUID } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { actsAsBuiltIn } from "../src/objects/watched-store.js";
import {
  ObjectMissing,
  ObjectReplaced,
  type ObjectStore,
  type StoredObject,
  type Upload,
  type UploadedPart,
} from "../src/places/object-store.js";

interface Content {
  readonly text: string;
  readonly owner?: string;
}

/** Takes uploads of one part. As on S3, equal objects have equal versions, and a later change of a key overtakes its uploads. */
export class MemoryStore implements ObjectStore {
  #objects = new Map<string, Content>();
  #uploads = new Map<string, Content>();
  /** The time of all objects; 0 if it is unknown. */
  modifiedMs = 0;
  /** False for a store in which the upload that is completed last wins. */
  ranksByStart = true;
  /** For each key and upload, the number and the time of the request that began its latest change. */
  #starts = new Map<string, { readonly rank: number; readonly atMs: number | undefined }>();
  #requests = 0;
  /** If set, new objects keep this time instead of `modifiedMs`. */
  nowMs: number | undefined;
  #hold: (() => Promise<void>) | undefined;

  /** Holds back the answer to the request of this number from now, and to those that are made beside it. */
  freezeAt(request: number): { readonly frozen: Promise<void>; thaw(): void } {
    let [left, thaw] = [request, (): void => {}];
    const thawed = new Promise<void>((resolve) => {
      thaw = resolve;
    });
    const frozen = new Promise<void>((resolve) => {
      this.#hold = async () => {
        left -= 1;
        if (left > 0) return;
        await setImmediate();
        this.#hold = undefined;
        resolve();
        await thawed;
      };
    });
    return { frozen, thaw };
  }

  /** Holds back every answer for a number of turns of the event loop. */
  delayBy(turns: () => number): void {
    this.#hold = async () => {
      for (let left = turns(); left > 0; left--) await setImmediate();
    };
  }

  published(): Record<string, Content> {
    return Object.fromEntries([...this.#objects].filter(([key]) => !key.includes("/.")));
  }

  /** Returns a function that brings the store back to its present state. */
  save(): () => void {
    const [objects, uploads, starts] = [[...this.#objects], [...this.#uploads], [...this.#starts]];
    return () => {
      [this.#objects, this.#uploads, this.#starts] = [new Map(objects), new Map(uploads), new Map(starts)];
    };
  }

  /** The keys of all objects, and the ids of the unfinished uploads. */
  entries(): string[] {
    return [...this.#objects.keys(), ...this.#uploads.keys()];
  }

  async *list(prefix: string): AsyncGenerator<StoredObject[]> {
    const keys = [...this.#objects.keys()].filter((key) => key.startsWith(prefix));
    yield this.#answer(keys.sort().map((key) => this.#objectAt(key)));
  }

  find(key: string): Promise<StoredObject | undefined> {
    return this.#answer(this.#objects.has(key) ? this.#objectAt(key) : undefined);
  }

  async read(key: string, range: { start: number; end: number; version: string }): Promise<Uint8Array> {
    const found = await this.#answer(this.#objects.get(key));
    if (found === undefined) throw new ObjectMissing(key);
    if (found.text !== range.version) throw new ObjectReplaced(key);
    return Buffer.from(found.text.slice(range.start, range.end), "latin1");
  }

  async write(key: string, bytes: Uint8Array): Promise<void> {
    this.#start(key);
    await this.#answer(this.#objects.set(key, { text: Buffer.from(bytes).toString("latin1") }));
  }

  async remove(key: string): Promise<void> {
    this.#start(key);
    await this.#answer(this.#objects.delete(key));
  }

  beginUpload(key: string, owner: string): Promise<Upload> {
    const id = randomUUID();
    this.#start(id);
    this.#uploads.set(id, { text: "", owner });
    return this.#answer({ key, id });
  }

  uploadPart({ id }: Upload, number: number, bytes: Uint8Array): Promise<UploadedPart> {
    if (!this.#uploads.has(id)) return Promise.reject(new ObjectMissing(id));
    this.#uploads.set(id, { ...this.#uploads.get(id), text: Buffer.from(bytes).toString("latin1") });
    return this.#answer({ number, version: "", bytes: bytes.length });
  }

  partsOf({ id }: Upload): Promise<UploadedPart[] | undefined> {
    const found = this.#uploads.get(id);
    return this.#answer(found && [{ number: 1, version: "", bytes: found.text.length }]);
  }

  completeUpload({ key, id }: Upload): Promise<boolean> {
    const found = this.#uploads.get(id);
    const start = this.#starts.get(id)!;
    if (found !== undefined && !(this.ranksByStart && start.rank < (this.#starts.get(key)?.rank ?? 0))) {
      this.#objects.set(key, found);
      this.#starts.set(key, start);
    }
    return this.#answer(this.#uploads.delete(id));
  }

  async dropUpload({ id }: Upload): Promise<void> {
    await this.#answer(this.#uploads.delete(id));
  }

  protected versionOf(key: string): string | undefined {
    return this.#objects.get(key)?.text;
  }

  #start(name: string): void {
    this.#starts.set(name, { rank: ++this.#requests, atMs: this.nowMs });
  }

  #objectAt(key: string): StoredObject {
    const { text, ...owner } = this.#objects.get(key)!;
    return {
      key,
      bytes: text.length,
      version: text,
      modifiedMs: this.#starts.get(key)!.atMs ?? this.modifiedMs,
      ...owner,
    };
  }

  async #answer<T>(value: T): Promise<T> {
    await this.#hold?.();
    return value;
  }
}

export class ConditionalStore extends MemoryStore {
  readonly [actsAsBuiltIn] = true;

  async obeysConditions(): Promise<boolean> {
    return true;
  }

  async writeIf(key: string, bytes: Uint8Array, version: string | undefined): Promise<void> {
    if (this.versionOf(key) === version) await this.write(key, bytes);
  }
}

export class ConditionalRemovalStore extends ConditionalStore {
  async removeIf(key: string, version: string): Promise<boolean> {
    return this.versionOf(key) === version && this.remove(key).then(() => true);
  }
}
