import { expect, test } from "vitest";
import { scrubbedEnvironment, withoutOwnVariables } from "../src/executor-environment.js";

const own = {
  PATH: "/bin",
  FANFOLD_TOKEN: "secret",
  FANFOLD_OFF: "kernels,generated-code",
  AWS_SECRET: "secret",
  LC_ALL: "C",
  HADOOP_USER_NAME: "etl",
};

test("user code on a cluster gets what programs need, what is named, and the switch for kernels", () => {
  const usual = { PATH: "/bin", FANFOLD_OFF: "kernels,generated-code", LC_ALL: "C", HADOOP_USER_NAME: "etl" };
  expect(scrubbedEnvironment(own)).toEqual(usual);
  expect(scrubbedEnvironment(own, ["AWS_SECRET", "FANFOLD_TOKEN"])).toEqual({
    ...usual,
    AWS_SECRET: "secret",
  });
});

test("user code on its author's machine gets all but what belongs to Fanfold", () => {
  const { FANFOLD_TOKEN: _, ...others } = own;
  expect(withoutOwnVariables(own)).toEqual(others);
});
