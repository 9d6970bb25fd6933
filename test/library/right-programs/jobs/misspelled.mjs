import { join } from "node:path";
import { from } from "fanfold";

export default ({ folder }) =>
  from(join(folder, "orders.csv")).map((order) => ({ total: order.prize * order.quantity }));
