/**
 * A table that is sorted by clicking a column header. On a narrow screen each row becomes a block, so that no
 * column is hidden.
 */
import { useSignal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { countText } from "../figures.js";

export interface Column<Row> {
  readonly name: string;
  readonly show: (row: Row) => ComponentChildren;
  /** Returns a row's sort key. Without it, the column is not sortable. */
  readonly sort?: (row: Row) => number | string;
  readonly isNumber?: boolean;
  /** Shows the column's name beside its value on a narrow screen, as for numbers. */
  readonly isLabelled?: boolean;
}

/** Returns a sortable column that shows one number per row. */
export function figureColumn<Row>(
  name: string,
  of: (row: Row) => number,
  text: (value: number) => string = countText,
): Column<Row> {
  return { name, show: (row) => text(of(row)), sort: of, isNumber: true };
}

interface DataTableProps<Row> {
  readonly caption: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string | number;
  readonly empty?: string;
  /** The number of rows that are shown before the "more" button. */
  readonly pageRows?: number;
}

const pageRowsDefault = 100;

export function DataTable<Row>(props: DataTableProps<Row>): JSX.Element {
  const order = useSignal<{ column: number; isDown: boolean } | undefined>(undefined);
  const pages = useSignal(1);
  const { caption, columns, rows, keyOf, empty = "Nothing yet.", pageRows = pageRowsDefault } = props;
  const sorted = sortRows(rows, columns, order.value);
  const shown = sorted.slice(0, pages.value * pageRows);
  const sortBy = (column: number): void => {
    const isSame = order.value?.column === column;
    order.value = { column, isDown: isSame ? !order.value?.isDown : columns[column]?.isNumber === true };
  };
  return (
    <div class="table-frame stacked">
      <table>
        <caption class="unseen">{caption}</caption>
        <thead>
          <tr>
            {columns.map((column, i) => (
              <Head
                key={column.name}
                column={column}
                isDown={order.value?.column === i ? order.value.isDown : undefined}
                onSort={() => sortBy(i)}
              />
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <tr key={keyOf(row)}>
              {columns.map(({ name, show, isNumber, isLabelled }) => (
                <td
                  key={name}
                  class={isNumber ? "number" : isLabelled ? "labelled" : undefined}
                  data-name={name}
                >
                  {show(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length === 0 && <p class="empty">{empty}</p>}
      {shown.length < rows.length && (
        <button type="button" class="more" onClick={() => pages.value++}>
          Show more ({countText(rows.length - shown.length)} left)
        </button>
      )}
    </div>
  );
}

interface HeadProps<Row> {
  readonly column: Column<Row>;
  readonly isDown: boolean | undefined;
  readonly onSort: () => void;
}

function Head<Row>({ column, isDown, onSort }: HeadProps<Row>): JSX.Element {
  const { name, sort, isNumber } = column;
  const order = isDown === undefined ? "none" : isDown ? "descending" : "ascending";
  return (
    <th
      scope="col"
      class={isNumber ? "number" : undefined}
      aria-sort={sort === undefined ? undefined : order}
    >
      {sort === undefined ? (
        name
      ) : (
        <button type="button" onClick={onSort}>
          {name}
          <span aria-hidden="true">{isDown === undefined ? "" : isDown ? " ↓" : " ↑"}</span>
        </button>
      )}
    </th>
  );
}

function sortRows<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  order: { readonly column: number; readonly isDown: boolean } | undefined,
): readonly Row[] {
  const by = order === undefined ? undefined : columns[order.column]?.sort;
  if (order === undefined || by === undefined) return rows;
  const sign = order.isDown ? -1 : 1;
  return [...rows].sort((a, b) => {
    const [left, right] = [by(a), by(b)];
    return sign * (left < right ? -1 : left > right ? 1 : 0);
  });
}
