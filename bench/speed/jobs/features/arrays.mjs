// The inputs of the features whose peer is a plain script.
export const orders = (size) =>
  Array.from({ length: size }, (_, id) => ({
    id,
    shop: `shop${id % 100}`,
    second: (id * 37) % size,
    cents: id % 9973,
  }));

export const rates = (size) =>
  Array.from({ length: size / 10 }, (_, n) => ({
    shop: `shop${n % 100}`,
    second: 10 * n,
    rate: 1 + (n % 97),
  }));
