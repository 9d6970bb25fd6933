/** The user's own functions, which the jobs and the plain scripts share. */
export const cellOf = (x, y) => Math.floor(x / 50) * 100 + Math.floor(y / 50);

export function cellsOf(ring) {
  const [xs, ys] = [ring.map(([x]) => Math.floor(x / 50)), ring.map(([, y]) => Math.floor(y / 50))];
  const cells = [];
  for (let x = Math.min(...xs); x <= Math.max(...xs); x++)
    for (let y = Math.min(...ys); y <= Math.max(...ys); y++) cells.push(x * 100 + y);
  return cells;
}

export function contains(ring, x, y) {
  let isInside = false;
  for (let i = 0, j = ring.length - 1; i < ring.length; j = i++) {
    const a = ring[i];
    const b = ring[j];
    if (a[1] > y !== b[1] > y && x < ((b[0] - a[0]) * (y - a[1])) / (b[1] - a[1]) + a[0])
      isInside = !isInside;
  }
  return isInside;
}

export function bigrams(name) {
  const all = new Set();
  for (let i = 1; i < name.length; i++) all.add(name.charCodeAt(i - 1) * 256 + name.charCodeAt(i));
  return [...all].sort((a, b) => a - b);
}

export function jaccard(a, b) {
  let common = 0;
  for (let i = 0, j = 0; i < a.length && j < b.length;) {
    if (a[i] === b[j]) common++;
    if (a[i] < b[j]) i++;
    else j++;
  }
  return common / (a.length + b.length - common);
}

export const firstCentres = Array.from({ length: 32 }, (_, n) =>
  Array.from({ length: 32 }, (_, i) => ((n + 1) * (i + 3) * 37) % 100),
);

export function nearest(centres, vector) {
  let best = 0;
  let least = Number.POSITIVE_INFINITY;
  for (let n = 0; n < centres.length; n++) {
    let distance = 0;
    for (let i = 0; i < vector.length; i++) distance += (vector[i] - centres[n][i]) ** 2;
    if (distance >= least) continue;
    best = n;
    least = distance;
  }
  return best;
}

export function addTo(sums, vector) {
  for (let i = 0; i < vector.length; i++) sums[i] += vector[i];
  return sums;
}

export function hash(text, seed) {
  let value = 0x811c9dc5 ^ seed;
  for (let i = 0; i < text.length; i++) value = Math.imul(value ^ text.charCodeAt(i), 0x01000193);
  return value >>> 0;
}

/** A count-min sketch of four rows. */
export const newSketch = () => new Int32Array(4 * 4096);

export function addToSketch(sketch, items) {
  for (const item of items) for (let row = 0; row < 4; row++) sketch[row * 4096 + (hash(item, row) & 4095)]++;
  return sketch;
}

export const secondMoment = (sketch) => sketch.reduce((sum, count) => sum + count * count, 0);

export function* pairsOf(items) {
  const sorted = [...new Set(items)].sort();
  for (let i = 0; i < sorted.length; i++)
    for (let j = i + 1; j < sorted.length; j++) yield { a: sorted[i], b: sorted[j] };
}

export function embed(text) {
  const vector = new Float32Array(256);
  let state = hash(text, 0);
  for (let i = 0; i < vector.length; i++) {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    vector[i] = state / 2 ** 31;
  }
  return vector;
}
