/** Lists and draws mutants. StrykerJS makes them, and puts each behind a switch, so that one build serves a whole sample. */
import { createHash } from "node:crypto";
import { Instrumenter } from "@stryker-mutator/instrumenter";

export interface Source {
  readonly name: string;
  readonly content: string;
}

/** Lines and columns count from 0. */
interface Position {
  readonly line: number;
  readonly column: number;
}

export interface Mutant {
  /** The name of its switch. */
  readonly id: string;
  readonly fileName: string;
  readonly location: { readonly start: Position; readonly end: Position };
  readonly replacement: string;
}

const shownCharsMax = 90;
const silent = new Proxy({}, { get: () => () => false }) as ConstructorParameters<typeof Instrumenter>[0];

/** Returns the sources with switches for all mutants, or for the `chosen` ones, which then get new ids. Switches slow the code down. */
export async function instrument(
  sources: readonly Source[],
  chosen?: readonly Mutant[],
): Promise<{ readonly files: readonly Source[]; readonly mutants: readonly Mutant[] }> {
  const ranged = sources.flatMap((source) => {
    const ranges = chosen?.filter(({ fileName }) => fileName === source.name).map(({ location }) => location);
    return ranges?.length === 0 ? [] : { ...source, mutate: ranges ?? true };
  });
  const options = { plugins: null, excludedMutations: [], ignorers: [], legacyDecorators: false };
  const { files, mutants } = await new Instrumenter(silent).instrument(ranged, options);
  // A range also includes the mutants of the expressions within it.
  const keys = new Set((chosen ?? mutants).map(keyOf));
  return { files, mutants: mutants.filter((mutant) => keys.delete(keyOf(mutant))) };
}

/** Draws uniformly. A mutant's rank depends only on itself and the seed, so editing one file keeps the sample of the others. */
export function draw(mutants: readonly Mutant[], seed: number, count: number): Mutant[] {
  return mutants
    .map((mutant) => ({
      mutant,
      rank: createHash("sha256")
        .update(`${seed} ${keyOf(mutant)}`)
        .digest(),
    }))
    .sort((a, b) => a.rank.compare(b.rank))
    .slice(0, count)
    .map(({ mutant }) => mutant);
}

/** Returns the place and the change on one line. */
export function describeMutant(
  { fileName, location, replacement }: Mutant,
  sources: readonly Source[],
): string {
  const { start, end } = location;
  const lines = sources.find(({ name }) => name === fileName)!.content.split("\n");
  const original = [...lines.slice(start.line, end.line), lines[end.line]!.slice(0, end.column)].join("\n");
  return `${fileName}:${start.line + 1}:${start.column + 1}  ${short(original.slice(start.column))}  →  ${short(replacement)}`;
}

function keyOf({ fileName, location: { start, end }, replacement }: Mutant): string {
  return [fileName, start.line, start.column, end.line, end.column, replacement].join(" ");
}

function short(code: string): string {
  const line = code.replaceAll(/\s+/g, " ");
  return line.length > shownCharsMax ? `${line.slice(0, shownCharsMax)}…` : line;
}
