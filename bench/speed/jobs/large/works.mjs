/** The works of `pnpm bench large`, in the order of queries.sql. Each returns its rows and, unless they are plain Parquet, its writer. */
import { count, from, inFolders, lag, max, parquet, running, sum } from "fanfold";

export function worksOn(form) {
  const orders = from(`data/orders.${form}`).withFields({
    total: (order) => order.quantity * order.price * (1 - (order.discount ?? 0)),
  });
  return {
    sort: () => [orders.orderBy("ordered_at")],
    distinct: () => [orders.distinct()],
    join: () => [
      orders
        .joinOn(from(`data/payments.${form}`), "order_id")
        .withFields({ owed: (order) => Math.max(0, order.total - order.amount) }),
    ],
    group: () => [
      orders.groupBy(["email", "channel"], {
        placed: count(),
        spent: sum("total"),
        gifts: sum((order) => (order.is_gift ? order.quantity : 0)),
        latest: max("ordered_at"),
      }),
    ],
    window: () => [
      orders.window(
        { by: "customer_id", order: ["ordered_at", "order_id"] },
        { spent: running(sum("total")), previous: lag("price") },
      ),
    ],
    folders: () => [orders, inFolders(["country"], parquet())],
  };
}
