/** The variables that lead to a catalog of tables. Executors get them from their worker, like the credentials of stores. */

import { givenAccess } from "../places/store-access.js";
import { currentVariables } from "../store-run.js";
import { copiedVariables, type Variables, variableNames } from "../store-variables.js";

export const catalogAccess: { readonly scheme: string; access(): Promise<Variables> } = {
  scheme: "catalog",
  access: async () => catalogVariables(),
};

export function catalogVariables(): Variables {
  return (
    givenAccess<Variables>(catalogAccess.scheme) ?? copiedVariables(currentVariables(), variableNames.catalog)
  );
}
