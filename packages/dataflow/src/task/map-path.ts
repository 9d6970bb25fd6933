/**
 * Chooses how a job's records are mapped: by a kernel on the input's bytes, if it can replace a built-in
 * mapper, or else one by one. If something in the job prevents the use of a kernel, it reports the reason.
 */

import {
  type CsvReaderSpec,
  type FieldName,
  type FieldSpec,
  type InputSpec,
  isIdentity,
  type MapperSpec,
  mapperSpecOf,
  notePath,
} from "@fanfold/job";
import { builtInEqualTo } from "@fanfold/planner";
import type { NumericFold } from "@fanfold/records";
import { WordClass } from "@fanfold/records";
import { aggregationOf } from "../aggregate/aggregation.js";
import type { MapProgram } from "../program/program.js";
import type { KernelPath, Obstacle, PairFields } from "../program/task-path.js";
import type { Shuffle } from "../shuffle-spec.js";
import { keyPlanOf, type PairPath } from "./key-plan.js";

/**
 * Returns how a kernel can map the task's records, or the obstacle that prevents it; `undefined` if no change
 * to the job would help.
 */
export function kernelPathOf(program: MapProgram): KernelPath | Obstacle | undefined {
  const [shuffle] = program.exchanges;
  if (shuffle === undefined || program.reader.kind === "source") return undefined;
  const spec = mapperSpecOf(program.map) ?? specOfFunction(program);
  const { fold } = aggregationOf(shuffle);
  if (spec === undefined) return fold === undefined ? undefined : "map";
  const path = fold === undefined ? pairsPathOf(program, spec, shuffle) : foldPathOf(program, spec, fold);
  if (typeof path !== "object") return path;
  if (mapperSpecOf(program.map) === undefined) notePath("analysis");
  if (shuffle.groupBy !== undefined) return "groupBy";
  return typeof shuffle.partitioner === "function" ? "partitioner" : path;
}

/**
 * Returns the built-in mapper that is equivalent to the user's `map` function, if there is one. The function
 * itself still maps the lines that the kernel cannot read.
 */
function specOfFunction({ map, reader }: MapProgram): MapperSpec | undefined {
  return map !== undefined && typeof declaredFields(reader) === "object" ? builtInEqualTo(map) : undefined;
}

/** Returns how a kernel can map records if the shuffle has no numeric combiner. */
function pairsPathOf(
  program: MapProgram,
  spec: MapperSpec,
  shuffle: Shuffle,
): KernelPath | Obstacle | undefined {
  if (aggregationOf(shuffle).combine !== undefined) return undefined;
  if (emitsFixed(program) && program.reader.kind === "fixedRecords") return { kind: "fixedRecords" };
  if (!isIdentity(shuffle.reduce) && typeof shuffle.reduce !== "function") return undefined;
  const pair = pairFieldsOf(program, spec);
  return pair && ifDeclared({ kind: "pairs", pair }, program.reader);
}

function foldPathOf(
  program: MapProgram,
  spec: MapperSpec,
  fold: NumericFold,
): KernelPath | Obstacle | undefined {
  const { reader } = program;
  if (reader.kind === "words") {
    if (spec.kind !== "countEach" || spec.fields !== undefined || fold !== "sum") return undefined;
    const isClass = reader.pattern === undefined || WordClass.of(reader.pattern) !== undefined;
    return isClass ? { kind: "words" } : "pattern";
  }
  const pair = pairFieldsOf(program, spec);
  return pair && ifDeclared({ kind: "fields", pair, fold }, reader);
}

/** Returns the path if the reader's declaration allows it, or else the obstacle. */
function ifDeclared(path: PairPath, reader: InputSpec): KernelPath | Obstacle | undefined {
  const fields = declaredFields(reader);
  if (typeof fields !== "object") return fields;
  const plan = keyPlanOf(path, { kind: reader.kind === "jsonLines" ? "json" : "delimited", fields });
  return typeof plan === "object" ? path : plan;
}

function pairFieldsOf(program: MapProgram, spec: MapperSpec): PairFields | undefined {
  if (spec.kind === "pick" || spec.fields === undefined) return undefined;
  const partial = aggregationOf(program.exchanges[0]!).begun;
  const isCount = spec.kind === "countEach" || partial?.kind === "count";
  const picked = isCount ? undefined : valueFieldOf(spec.pick, partial?.field);
  if (!isCount && picked === undefined) return undefined;
  return {
    keys: spec.fields.map(String),
    isTuple: spec.kind === "keyBy" ? spec.isTuple : spec.fields.length > 1,
    value: picked === undefined ? undefined : String(picked),
  };
}

/**
 * Returns the single input field that supplies the aggregated value; `undefined` if there is none.
 *
 * `pick` lists the fields that the mapper emits as the value; without it, the value is the whole record.
 * `taken` is the field that the aggregator reads from that value; without it, the value is used as it is.
 */
function valueFieldOf(
  pick: readonly FieldName[] | undefined,
  taken: string | undefined,
): FieldName | undefined {
  if (taken === undefined) return pick?.length === 1 ? pick[0] : undefined;
  return pick === undefined || (pick.length > 1 && pick.includes(taken)) ? taken : undefined;
}

/** Returns the fields that a kernel can find in a reader's lines. */
function declaredFields(reader: InputSpec): readonly FieldSpec[] | Obstacle | undefined {
  if (reader.kind === "splitFields") {
    if (new Set(reader.fields).size < reader.fields.length) return "repeatedField";
    return reader.fields.map((_, index) => ({ name: String(index), type: "string", isOptional: false }));
  }
  if (reader.kind !== "jsonLines" && reader.kind !== "csv") return undefined;
  if (reader.folders !== undefined) return "folders";
  if (reader.kind === "csv" && !isUsualCsv(reader)) return "cells";
  return reader.fields ?? "undeclaredFields";
}

/** Returns whether kernels support the reader's quote, escape, delimiter and null options. */
function isUsualCsv(spec: CsvReaderSpec): boolean {
  const { quote = '"', delimiter = ",", nulls = [] } = spec;
  const mayBeValues = Object.values(nulls)
    .flat()
    .some((text) => /\d|^(?:true|false)$/i.test(text));
  return quote === '"' && spec.escape !== "\\" && delimiter.charCodeAt(0) < 0x80 && !mayBeValues;
}

/** Returns whether the mapper only emits the key and value of a fixed-size record. */
export function emitsFixed(program: MapProgram): boolean {
  const spec = mapperSpecOf(program.map);
  if (spec?.kind !== "keyBy" || spec.isTuple) return false;
  return spec.fields[0] === "key" && spec.pick?.length === 1 && spec.pick[0] === "value";
}
