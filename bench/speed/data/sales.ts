/** Sales as rows of CSV without a header: `shop,product,payment,cents`. The three texts are long, and repeat. */
import { Random } from "./random.js";
import type { RecordGenerator } from "./record-generator.js";

const shopCount = 300;
const productCount = 2_000;
const goods = ["Organic orange juice", "Wholemeal rye bread", "Sparkling mineral water"] as const;
const payments = ["credit card (contactless)", "cash on delivery", "bank transfer (SEPA)"] as const;

export function sales(seed: number): RecordGenerator {
  const random = new Random(seed);
  return {
    write(target, at) {
      const shop = `Shop at Market Street ${random.below(shopCount)}`;
      const number = random.below(productCount);
      const product = `${goods[number % goods.length]} no. ${number}`;
      const payment = payments[random.below(payments.length)];
      return at + target.write(`${shop},${product},${payment},${random.below(1_000)}\n`, at, "latin1");
    },
  };
}
