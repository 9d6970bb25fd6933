/** Isolates the consumers of an instance copy with getters. The objects behind those are not among the parts that `SharedRows` saves. */
import {
  areAlike,
  copyOf,
  hasFields,
  type InstanceParts,
  instanceCopy,
  instancePartsOf,
  isInstanceCopy,
  plainAdvice,
  snapshotOf,
  warnJob,
} from "@fanfold/job";

/** A consumer of a row. */
export interface Consumer {
  readonly push: (row: unknown) => void;
  /** Whether the consumer may modify the row, or keep it. */
  readonly mayModify: boolean;
  /** Set if the consumer looks the row up by object identity, and so must get the original instead of a copy. */
  readonly usesIdentity?: boolean;
}

/** Returns false, and passes nothing on, for any other row. */
export function passModel(row: unknown, consumers: readonly Consumer[]): boolean {
  if (!isInstanceCopy(row) || !consumers.some(({ mayModify }) => mayModify)) return false;
  const parts = instancePartsOf(row);
  if (parts.getters.size === 0 || (consumers.length === 1 && consumers[0]!.usesIdentity)) return false;
  const [spare, json, fields] = [copyOf(row), jsonOf(parts), fieldsOf(row)];
  const editedIn = (each: object): string | undefined => {
    const now = jsonOf(instancePartsOf(each));
    return Object.keys({ ...json, ...now }).find((name) => !areAlike(json?.[name], now?.[name]));
  };
  let mayBeEdited = false;
  for (const { push, mayModify, usesIdentity } of consumers) {
    const isIntact = (): boolean =>
      !mayBeEdited || (editedIn(row) === undefined && areAlike(fields, fieldsOf(row)));
    if ((usesIdentity || !mayModify) && isIntact()) push(row);
    else if (!mayModify)
      push(instanceCopy({ ...instancePartsOf(spare), json: json ?? parts.json, notes: parts.notes }));
    else {
      const shared = mayBeEdited ? editedIn(spare) : undefined;
      if (shared !== undefined)
        warnJob({
          code: "OBJECT_SHARED",
          text: `A function has modified an instance in the field "${shared}". It cannot be copied, so other branches see the change. ${plainAdvice}`,
        });
      push(copyOf(spare));
    }
    mayBeEdited ||= mayModify;
  }
  return true;
}

function jsonOf({ json }: InstanceParts): InstanceParts["fields"] | undefined {
  return hasFields(json) ? (snapshotOf(json, json) as typeof json) : undefined;
}

function fieldsOf(row: object): unknown {
  return snapshotOf({ ...row }, {});
}
