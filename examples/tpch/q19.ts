/** Discounted revenue: the revenue from three kinds of parts that were sent by air and delivered in person. */
import { definePipeline, sum } from "fanfold";
import { lineitem, netPrice, part } from "./tables.js";

export default definePipeline({
  name: "tpch-q19",
  inputs: { lineitem, part },
  plan({ lineitem, part }) {
    const kinds = [
      { brand: "Brand#12", container: /^SM (CASE|BOX|PACK|PKG)$/, size: 5, quantity: 1 },
      { brand: "Brand#23", container: /^MED (BAG|BOX|PACK|PKG)$/, size: 10, quantity: 10 },
      { brand: "Brand#34", container: /^LG (CASE|BOX|PACK|PKG)$/, size: 15, quantity: 20 },
    ];
    const answer = lineitem
      .filter((row) => ["AIR", "AIR REG"].includes(row.l_shipmode))
      .filter((row) => row.l_shipinstruct === "DELIVER IN PERSON")
      .joinOn(part, { l_partkey: "p_partkey" })
      .filter((row) =>
        kinds.some(
          ({ brand, container, size, quantity }) =>
            row.p_brand === brand &&
            container.test(row.p_container) &&
            row.p_size <= size &&
            row.l_quantity >= quantity &&
            row.l_quantity <= quantity + 10,
        ),
      )
      .groupBy([], { revenue: sum(netPrice) });
    return { answer };
  },
});
