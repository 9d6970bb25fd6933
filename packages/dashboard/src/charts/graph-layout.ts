/**
 * Lays out a directed graph from left to right, with the layered method of Sugiyama, Tagawa and Toda (1981):
 * columns by the longest path, an order with few crossings, then heights that keep edges short. Edges can end
 * at a part of a node, such as one broadcast join of a step, and the order takes that into account.
 */

export interface Size {
  readonly width: number;
  readonly height: number;
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** An edge between two nodes, given by their indexes. */
export interface Edge {
  readonly from: number;
  readonly to: number;
  /**
   * The part of the node `to` that the edge points at, measured from the top of that node. Default: the whole
   * node.
   */
  readonly part?: { readonly top: number; readonly height: number };
}

export interface GraphLayout<E extends Edge> extends Size {
  /** The top left corner of each node. */
  readonly corners: readonly Point[];
  /** The points of an edge come in pairs, each a horizontal run; curves connect the runs. Edges that close a cycle are left out. */
  readonly routes: readonly { readonly edge: E; readonly points: readonly Point[] }[];
}

const columnGap = 32;
const rowGap = 14;
/** The distance between arrowheads at one node. */
const portGap = 12;
const sweeps = 8;

/** A node, or the place at which the edges of one node pass through a column. */
interface Cell extends Size {
  readonly column: number;
  readonly before: Cell[];
  readonly after: Cell[];
  /** For each cell in `before`: how far below this cell's middle its edge arrives. */
  readonly entries: Map<Cell, number>;
  /**
   * The cell's rank in its column while the order is chosen, and afterwards the y coordinate of its middle.
   */
  y: number;
}

export function layOutGraph<E extends Edge>(sizes: readonly Size[], given: readonly E[]): GraphLayout<E> {
  const { order, edges } = acyclic(sizes.length, given);
  const columnOf = columnsOf(order, edges);
  const nodes = sizes.map((size, node) => cellOf(size, columnOf[node]!));
  const columns: Cell[][] = [];
  const place = (cell: Cell): Cell => {
    columns[cell.column] ??= [];
    columns[cell.column]!.push(cell);
    return cell;
  };
  for (const node of order) place(nodes[node]!);
  const passages = new Map<string, Cell>();
  const chains = edges.map(({ from, to, part }) => {
    const chain = [nodes[from]!];
    for (let column = columnOf[from]! + 1; column < columnOf[to]!; column++) {
      const key = `${from} ${column}`;
      if (!passages.has(key)) passages.set(key, place(cellOf({ width: 0, height: 0 }, column)));
      chain.push(passages.get(key)!);
    }
    chain.push(nodes[to]!);
    for (const [i, cell] of chain.slice(1).entries()) link(chain[i]!, cell);
    nodes[to]!.entries.set(chain.at(-2)!, entryOf(nodes[to]!, part));
    return chain;
  });
  const filled = Array.from(columns, (cells = []) => cells);
  reduceCrossings(filled);
  const height = settle(filled);
  const widths = filled.map((cells) => Math.max(0, ...cells.map(({ width }) => width)));
  const lefts = [0];
  for (const width of widths) lefts.push(lefts.at(-1)! + width + columnGap);
  const leftOf = ({ column, width }: Cell): number => lefts[column]! + (widths[column]! - width) / 2;
  const routes = chains.map((chain, i) => {
    const { to, part } = edges[i]!;
    const rivals = chains.filter(
      (_, other) => edges[other]!.to === to && edges[other]!.part?.top === part?.top,
    );
    const points = chain.flatMap((cell, at) => {
      const isLast = at === chain.length - 1;
      const y = isLast ? portOf(chain, rivals, part) : cell.y;
      const left = at === 0 ? leftOf(cell) + cell.width : lefts[cell.column]!;
      const right = isLast ? leftOf(cell) : lefts[cell.column]! + widths[cell.column]!;
      return [
        { x: left, y },
        { x: right, y },
      ];
    });
    return { edge: edges[i]!, points };
  });
  const corners = nodes.map((cell) => ({ x: leftOf(cell), y: cell.y - cell.height / 2 }));
  return { width: Math.max(0, lefts.at(-1)! - columnGap), height, corners, routes };
}

function cellOf(size: Size, column: number): Cell {
  return { ...size, column, before: [], after: [], entries: new Map(), y: 0 };
}

function entryOf({ height }: Cell, part: Edge["part"]): number {
  return part === undefined ? 0 : part.top + (part.height - height) / 2;
}

function link(from: Cell, to: Cell): void {
  if (from.after.includes(to)) return;
  from.after.push(to);
  to.before.push(from);
}

/** Returns the height at which a chain of cells ends. `rivals` are all chains that end at the same part of its last cell. */
function portOf(chain: readonly Cell[], rivals: readonly (readonly Cell[])[], part: Edge["part"]): number {
  const cell = chain.at(-1)!;
  const sources = [...new Set(rivals.map((rival) => rival.at(-2)!))];
  const rank = sources.filter(({ y }) => y < chain.at(-2)!.y).length;
  const gap = Math.min(portGap, (part ?? cell).height / (sources.length + 1));
  return cell.y + entryOf(cell, part) + (rank - (sources.length - 1) / 2) * gap;
}

/** Returns the nodes with sources first, and the edges that point forwards in that order. */
function acyclic<E extends Edge>(count: number, edges: readonly E[]): { order: number[]; edges: E[] } {
  const sources = Array.from({ length: count }, (): number[] => []);
  for (const { from, to } of edges) sources[to]!.push(from);
  const seen = new Set<number>();
  const ranks = new Map<number, number>();
  const visit = (node: number): void => {
    if (seen.has(node)) return;
    seen.add(node);
    for (const from of sources[node]!) visit(from);
    ranks.set(node, ranks.size);
  };
  for (let node = 0; node < count; node++) visit(node);
  return {
    order: [...ranks.keys()],
    edges: edges.filter(({ from, to }) => ranks.get(from)! < ranks.get(to)!),
  };
}

/**
 * Returns the column of each node, which is to the right of its sources. A node moves next to its first
 * reader if that does not lengthen the edges in total.
 */
function columnsOf(order: readonly number[], edges: readonly Edge[]): number[] {
  const sources = order.map((): number[] => []);
  const readers = order.map((): number[] => []);
  for (const { from, to } of edges) {
    sources[to]!.push(from);
    readers[from]!.push(to);
  }
  const columns: number[] = [];
  for (const node of order) columns[node] = Math.max(0, ...sources[node]!.map((from) => columns[from]! + 1));
  for (const node of order.toReversed()) {
    if (readers[node]!.length >= Math.max(1, sources[node]!.length))
      columns[node] = Math.min(...readers[node]!.map((to) => columns[to]!)) - 1;
  }
  return columns;
}

function mean(values: readonly number[], otherwise: number): number {
  return values.length === 0 ? otherwise : values.reduce((sum, value) => sum + value, 0) / values.length;
}

/**
 * Returns the ranks (positions within their column) of a cell's neighbours on one side. A fraction is added
 * for where an edge enters its target, which orders edges that end at different parts of one node.
 */
function ranksAround(cell: Cell, side: "before" | "after"): number[] {
  return cell[side].map(({ y, height, entries }) => y + (entries.get(cell) ?? 0) / (height + 1));
}

/** Returns, for each edge of a cell, the cell's `y` position that would make that edge horizontal. */
function levelsOf(cell: Cell): number[] {
  return [
    ...cell.before.map((source) => source.y - (cell.entries.get(source) ?? 0)),
    ...cell.after.map(({ y, entries }) => y + (entries.get(cell) ?? 0)),
  ];
}

/** Sorts each column by the mean rank of its neighbours, back and forth, and keeps the order with the fewest crossings. */
function reduceCrossings(columns: Cell[][]): void {
  const rank = (cells: readonly Cell[]): void => {
    for (const [y, cell] of cells.entries()) cell.y = y;
  };
  columns.forEach(rank);
  let best = { crossings: Number.POSITIVE_INFINITY, columns };
  for (let sweep = 0; sweep < sweeps && best.crossings > 0; sweep++) {
    const side = sweep % 2 === 0 ? "after" : "before";
    for (const cells of side === "after" ? columns.toReversed() : columns) {
      const means = new Map(cells.map((cell) => [cell, mean(ranksAround(cell, side), cell.y)]));
      rank(cells.sort((a, b) => means.get(a)! - means.get(b)!));
    }
    const crossings = columns.reduce((sum, cells) => sum + crossingsAfter(cells), 0);
    if (crossings < best.crossings) best = { crossings, columns: columns.map((cells) => [...cells]) };
  }
  columns.splice(0, columns.length, ...best.columns);
}

function crossingsAfter(cells: readonly Cell[]): number {
  const above: number[] = [];
  let crossings = 0;
  for (const cell of cells) {
    const ranks = ranksAround(cell, "after");
    for (const rank of ranks) for (const other of above) if (other > rank) crossings += 1;
    above.push(...ranks);
  }
  return crossings;
}

/** Moves each cell towards its neighbours, and returns the height of the whole. */
function settle(columns: readonly (readonly Cell[])[]): number {
  for (const cells of columns) stack(cells, () => 0);
  for (let sweep = 0; sweep < sweeps; sweep++) {
    for (const cells of sweep % 2 === 0 ? columns.toReversed() : columns)
      stack(cells, (cell) => mean(levelsOf(cell), cell.y));
  }
  let [top, bottom] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (const { y, height } of columns.flat())
    [top, bottom] = [Math.min(top, y - height / 2), Math.max(bottom, y + height / 2)];
  for (const cell of columns.flat()) cell.y -= top;
  return Math.max(0, bottom - top);
}

/**
 * Places cells as near to their preferred heights as their order allows. Neighbours that would overlap move
 * as one block.
 */
function stack(cells: readonly Cell[], wishOf: (cell: Cell) => number): void {
  const offsets: number[] = [];
  const blocks: { sum: number; count: number }[] = [];
  for (const [i, cell] of cells.entries()) {
    offsets.push(i === 0 ? 0 : offsets[i - 1]! + (cells[i - 1]!.height + cell.height) / 2 + rowGap);
    const block = { sum: wishOf(cell) - offsets[i]!, count: 1 };
    for (
      let last = blocks.at(-1);
      last && last.sum / last.count > block.sum / block.count;
      last = blocks.at(-1)
    ) {
      block.sum += last.sum;
      block.count += last.count;
      blocks.pop();
    }
    blocks.push(block);
  }
  const shifts = blocks.flatMap(({ sum, count }) => Array.from({ length: count }, () => sum / count));
  for (const [i, cell] of cells.entries()) cell.y = shifts[i]! + offsets[i]!;
}
