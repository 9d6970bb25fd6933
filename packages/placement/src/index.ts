export {
  HashRing,
  type RingArc,
  type RingMember,
  type RingOptions,
} from "./hash-ring.js";
export { keyHash, partitionOfHash } from "./key-hash.js";
export { boundariesOf, packKeys, unpackKeys } from "./key-sample.js";
export { textHash } from "./text-hash.js";
