/** Spends its time in a few functions of its own, for a profile. */
import { defineJob, type Emit, sum, textLines, tsv } from "fanfold";

const known = Array.from({ length: 4_000 }, (_, i) => `/Artículos/${(i * 7_919).toString(36)}`);

function normalize(text: string): string {
  return text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
}

function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 0; i < a.length; i++) {
    const next = [i + 1];
    for (let j = 0; j < b.length; j++)
      next.push(Math.min(next[j]! + 1, row[j + 1]! + 1, row[j]! + (a[i] === b[j] ? 0 : 1)));
    row = next;
  }
  return row[b.length]!;
}

function trigrams(text: string): Set<string> {
  return new Set(Array.from({ length: text.length - 2 }, (_, i) => text.slice(i, i + 3)));
}

function sharesTrigram(a: string, b: string): boolean {
  const own = trigrams(a);
  return [...trigrams(b)].some((trigram) => own.has(trigram));
}

function closestName(name: string): string {
  let best = { name: "", distance: Number.POSITIVE_INFINITY };
  for (const other of known.map(normalize)) {
    const distance = sharesTrigram(name, other) ? editDistance(name, other) : name.length;
    if (distance < best.distance) best = { name: other, distance };
  }
  return best.name;
}

export default defineJob({
  name: "match-names",
  input: textLines(),
  map(line, emit: Emit<string, number>) {
    emit(closestName(normalize(line)), 1);
  },
  reduce: sum(),
  output: tsv(),
});
