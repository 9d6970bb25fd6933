import { expect, it } from "vitest";
import { delta } from "../src/index.js";

it.each(["retention", "updated", "maxDelete"])(
  "takes %s for a misspelling only beside an option of 0.6.0",
  (name) => {
    const options = { fields: { id: "int32" }, [name]: 1 } as const;
    expect(delta(options).warnings).toEqual([`delta: "${name}" is not an option, and is ignored.`]);
    expect(() => delta({ ...options, sync: "id" })).toThrow("did you mean");
  },
);
