/** Draws a call tree as a flame graph: callers above their callees, each as wide as its share of the samples. */
import { type CallNode, sourcePlace } from "@fanfold/history";
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { counted } from "../parts/job-figures.js";

const rowHeight = 24;
/**
 * The minimum share of the width at which a call is drawn. Narrower ones could not be seen or clicked;
 * zooming in shows them.
 */
const shareMin = 0.003;

interface Bar {
  readonly node: CallNode;
  /** The nodes from the root to this one. */
  readonly path: readonly CallNode[];
  readonly left: number;
  readonly width: number;
}

export function FlameGraph({ root }: { readonly root: CallNode }): JSX.Element {
  const zoomed = useSignal<readonly CallNode[]>([root]);
  const pointed = useSignal<CallNode | undefined>(undefined);
  useEffect(() => {
    zoomed.value = [root];
    pointed.value = undefined;
  }, [root]);
  const path = zoomed.value[0] === root ? zoomed.value : [root];
  const callers = path
    .slice(0, -1)
    .map((node, i) => ({ node, path: path.slice(0, i + 1), left: 0, width: 1 }));
  const bars = [...callers, ...barsFrom({ node: path.at(-1)!, path, left: 0, width: 1 })];
  const rows = bars.reduce((most, bar) => Math.max(most, bar.path.length), 1);
  const nameOf = (node: CallNode): string => (node === root ? "all" : node.frame.name);
  const describe = (node: CallNode): string =>
    [
      nameOf(node),
      sourcePlace(node.frame),
      `${shareText(node.total, root)}, ${counted(node.total, "sample")}`,
    ]
      .filter((part) => part !== "")
      .join(" · ");
  return (
    <div class="flame">
      <div class="flame-scroll">
        <div class="flame-bars" style={{ height: `${rows * rowHeight}px` }}>
          {bars.map(({ node, path: own, left, width }) => (
            <button
              key={`${own.length} ${left}`}
              type="button"
              class={`origin-${node.frame.origin}`}
              style={{
                top: `${(own.length - 1) * rowHeight}px`,
                left: `${100 * left}%`,
                width: `${100 * width}%`,
              }}
              title={describe(node)}
              onClick={() => {
                zoomed.value = own;
                pointed.value = node;
              }}
              onPointerEnter={() => {
                pointed.value = node;
              }}
              onFocus={() => {
                pointed.value = node;
              }}
            >
              <span>{nameOf(node)}</span> <small>{sourcePlace(node.frame).split("/").at(-1)}</small>
            </button>
          ))}
        </div>
      </div>
      <p class="note">
        {pointed.value === undefined
          ? "Click a function to zoom in, and “all” to zoom out."
          : describe(pointed.value)}
      </p>
    </div>
  );
}

export function shareText(samples: number, root: CallNode): string {
  return `${((100 * samples) / Math.max(1, root.total)).toFixed(1)} %`;
}

function barsFrom(bar: Bar): Bar[] {
  let { left } = bar;
  const below = bar.node.children.flatMap((node) => {
    const width = (bar.width * node.total) / bar.node.total;
    left += width;
    return width >= shareMin ? barsFrom({ node, path: [...bar.path, node], left: left - width, width }) : [];
  });
  return [bar, ...below];
}
