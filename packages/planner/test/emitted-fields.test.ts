import { countEach, keyBy, type MapperSpec, pick } from "@fanfold/job";
import { afterEach, expect, test, vi } from "vitest";
import { builtInEqualTo } from "../src/index.js";

type Mapper = (record: unknown, emit: (key: unknown, value: unknown) => void) => void;

const functionOf = (source: string): Mapper => new Function(`return ${source}`)();
const record = { a: "x", b: 2, "c d": 3, 0: "first", emit: 4 };

function emittedBy(map: Mapper): unknown[] {
  const pairs: unknown[] = [];
  map(record, (key, value) => pairs.push([key, value]));
  return pairs;
}

function mapperOf(spec: MapperSpec): unknown {
  if (spec.kind !== "keyBy") return countEach(...(spec.fields as [string, string]));
  return keyBy((spec.isTuple ? spec.fields : spec.fields[0]) as string, pick(spec.pick![0]!));
}

afterEach(() => vi.unstubAllEnvs());

test.each([
  "(row, emit) => emit(row.a, row.b)",
  "function (row, out) { out([row.a, row['c d']], row.emit); }",
  "({ map(row, emit) { emit([row[0]], row.b); } }).map",
  "({ a, b: n }, emit) => emit(a, n)",
  "({ a: b, b: a }, emit) => emit([a, b], 1)",
  "(row, emit) => emit(row.a, 1)",
])("%s equals the built-in mapper that it is taken for", (source) => {
  const map = functionOf(source);
  expect(emittedBy(mapperOf(builtInEqualTo(map)!) as Mapper)).toEqual(emittedBy(map));
});

test.each([
  "(row, emit) => emit(row.a, 2)",
  "(row, emit) => emit([row.a], 1)",
  "(row, emit) => emit([], row.b)",
  "(row, emit) => emit([row.a, , row.b], 1)",
  "(row, emit) => emit([...row.a], row.b)",
  "(row, emit) => emit(row[a], row.b)",
  "(row, emit) => emit(row.a.length, row.b)",
  "(row, emit) => emit(other.a, row.b)",
  "(row, emit) => other(row.a, row.b)",
  "(row, emit) => emit(row.a, row.b, count())",
  "(row, emit) => { emit(row.a, row.b); emit(row.a, row.b); }",
  "(row, emit) => { emit(row.a, row.b); function emit() {} }",
  "(row, emit) => { if (row.b) emit(row.a, row.b); }",
  "({ a = 'none', b }, emit) => emit(a, b)",
  "({ a, b, c = count() }, emit) => emit(a, b)",
  "({ a, [name]: b }, emit) => emit(a, b)",
  "({ a }, emit) => emit(a, b)",
  "(row, emit, first = count()) => emit(row.a, row.b)",
  "function (row, row) { row(row.a, row.b); }",
  "function* (row, emit) { emit(row.a, row.b); }",
  "async (row, emit) => emit(row.a, row.b)",
  "((row, emit) => emit(row.a, row.b)).bind(null)",
])("%s is called", (source) => {
  expect(builtInEqualTo(functionOf(source))).toBeUndefined();
});

test("every function is called if the analysis is off", () => {
  vi.stubEnv("FANFOLD_OFF", "analysis");
  expect(builtInEqualTo(functionOf("(row, emit) => emit(row.a, row.b)"))).toBeUndefined();
});
