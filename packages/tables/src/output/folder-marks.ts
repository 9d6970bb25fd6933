/** The marks (`marks.ts` in `job`) of the outputs of plain files, which share the manifest of the output folder. */
import { type MarkStep, markAfter, markOutcome, markStepOf } from "@fanfold/job";
import {
  type InputFiles,
  type Manifest,
  type ManifestHead,
  type ManifestPart,
  manifestName,
  pendingName,
} from "@fanfold/stores";
import type { NamedMark } from "../input/unmarked-outputs.js";
import type { PublishRequest } from "./publish-request.js";
import { filesOf, partsOf, tableOf } from "./short-manifest.js";
import { upgradeKeys } from "./upgrade-keys.js";

type Run = Pick<PublishRequest, "out" | "loading" | "once" | "basis">;
type Marks = Pick<Manifest, "loads" | "loaded" | "once">;

/** The subfolder of an output. It is empty for the output folder itself. */
type Folder = string;

export function foldersOf({ once, loading }: Run): readonly Folder[] {
  const folders = (once ?? loading)?.folders;
  return folders?.length ? folders : [""];
}

/** Returns the marks in a manifest; undefined if that was replaced since its head was read. */
export async function marksIn(
  files: InputFiles,
  head: ManifestHead | undefined,
  { once }: Pick<Run, "once">,
): Promise<Marks | undefined> {
  if (once === undefined || head?.mode === undefined) return head ?? {};
  let last: ManifestPart = {};
  for await (last of partsOf(files, manifestName, head));
  return last.jobId === head.jobId ? { ...(last.once && { once: upgradeKeys(last.once) }) } : undefined;
}

/** Returns the folders that take the run's rows, and the first one that refuses them, if any. */
export function dueFolders(
  marks: Marks,
  run: Run,
): { readonly due: readonly Folder[]; readonly conflict?: [MarkStep, place: string] } {
  const outcomes = foldersOf(run).map((folder) => {
    const step = (run.once ?? run.loading) && markStepOf(run, folder || "part");
    return { folder, step, outcome: step && markOutcome(step, markIn(marks, run, folder)) };
  });
  const due = outcomes.flatMap(({ folder, outcome }) => (outcome === "skip" ? [] : folder));
  const first = outcomes.find(({ outcome }) => outcome === "conflict");
  return { due, ...(first && { conflict: [first.step!, placeOf(run, first.folder)] }) };
}

/** Returns the marks of loads after a commit to the `due` folders. */
export function withLoad(
  { loads, loaded }: Marks,
  run: Run,
  due: readonly Folder[],
  outputs: readonly string[],
): Marks {
  const [load, name] = [run.basis?.load, run.loading?.name];
  if (load === undefined || name === undefined) return { ...(loads && { loads }), ...(loaded && { loaded }) };
  const own = run.loading!.folders === undefined ? outputs : due;
  const all = new Map(Object.entries(loads ?? {}));
  for (const folder of loaded && Object.hasOwn(loaded, name) ? loaded[name]! : [])
    all.set(`${name}/${folder}`, all.get(name)!);
  for (const folder of own) all.delete(`${name}/${folder}`);
  return { loads: Object.fromEntries(all.set(name, load.to)), loaded: { ...loaded, [name]: own } };
}

/** Returns the keys after a commit to the `due` folders. */
export function withKey(known: Marks["once"], run: Run, due: readonly Folder[]): Pick<Marks, "once"> {
  const digest = run.once && markAfter(markStepOf(run));
  if (digest === undefined) return { ...(known && { once: known }) };
  const { name, key } = run.once!;
  const own = due.map((folder) => [
    `${name}/${folder}`,
    [...(known?.[`${name}/${folder}`] ?? []), `${key}\t${digest}`],
  ]);
  return { once: { ...known, ...Object.fromEntries(own) } };
}

/** Returns the state of each plain output, if the job loads new files or has a key. */
export async function statesOfFolders(files: InputFiles, run: Run): Promise<readonly NamedMark[]> {
  const own = (run.once ?? run.loading)?.name;
  if (own === undefined) return [];
  const head = await files.head(manifestName);
  // The commit looks for the key again, so a manifest that is being replaced costs only work.
  const marks = (await marksIn(files, head, run).catch(() => undefined)) ?? {};
  const names = new Set(
    Object.keys((run.once ? marks.once : marks.loads) ?? {}).map((each) => each.split("/")[0]!),
  );
  const states: NamedMark[] = [];
  for (const folder of foldersOf(run)) {
    const [output, mark] = [folder || "part", markIn(marks, run, folder)];
    const others = [...names].map((name) => [name, markIn(marks, run, folder, name)] as const);
    const isUnmarked = mark === 0 && run.loading !== undefined && (await hasRows(files, head, output));
    states.push({
      output,
      place: placeOf(run, folder),
      mark,
      others: others.filter(([name, each]) => name !== own && each !== 0),
      // Before each folder had a mark, one that a run left out lost the job's.
      ...(isUnmarked && { unmarked: "", ...(names.has(own) && { isUnknown: true }) }),
    });
  }
  return states;
}

function markIn(
  { loads = {}, loaded = {}, once: keys }: Marks,
  { once, loading }: Run,
  folder: Folder,
  name = (once ?? loading)!.name,
): number {
  if (once !== undefined) {
    const entry = keys?.[`${name}/${folder}`]?.find((each) => each.startsWith(`${once.key}\t`));
    return entry === undefined ? 0 : Number(entry.split("\t")[1]);
  }
  const last = loading!.folders?.length && Object.hasOwn(loaded, name) ? loaded[name]! : [];
  const isLast = last.length === 0 || last.includes(folder);
  return (isLast ? Object.hasOwn(loads, name) && loads[name] : loads[`${name}/${folder}`]) || 0;
}

async function hasRows(files: InputFiles, head: ManifestHead | undefined, output: string): Promise<boolean> {
  if (head === undefined) {
    const isOwn = (name: string): boolean => /(?:^|\/)part-[^/]*$/.test(name) && tableOf(name) === output;
    // The files of a first commit are in place only between its `_PENDING` and its manifest.
    for await (const page of files.list(
      output === "part" ? "" : `${output}/`,
      (folder) => !/^[._]/.test(folder),
    ))
      if (page.some(({ name }) => isOwn(name)))
        return ((await files.head(pendingName)) ?? (await files.head(manifestName))) === undefined;
    return false;
  }
  for await (const { name, records } of filesOf(files.parts(manifestName)))
    if (records > 0 && tableOf(name) === output) return true;
  return false;
}

function placeOf({ out }: Run, folder: Folder): string {
  return folder === "" ? out : `${out}/${folder}`;
}
