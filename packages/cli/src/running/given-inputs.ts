/** Collects the input files of a job or pipeline from the command line. */
import { FanfoldError, type SubmitOptions } from "fanfold";

type GivenInputs = NonNullable<SubmitOptions["inputs"]>;

export interface InputOptions {
  /** The files of each of a pipeline's named inputs. */
  readonly input: Readonly<Record<string, readonly string[]>>;
}

/** @throws `USAGE` if named and unnamed inputs are mixed */
export function givenInputs(files: readonly string[], { input }: InputOptions): GivenInputs {
  const isNamed = Object.keys(input).length > 0;
  if (isNamed && files.length > 0)
    throw new FanfoldError(
      "USAGE",
      `Cannot tell which input ${files[0]} belongs to. Use --input NAME=${files[0]}.`,
    );
  return isNamed ? input : files;
}

/** Returns the inputs with `replace` applied to each file. */
export function replaced(inputs: GivenInputs, replace: (file: string) => string): GivenInputs {
  if (typeof inputs === "string") return replace(inputs);
  if (Array.isArray(inputs)) return inputs.map(replace);
  return Object.fromEntries(
    Object.entries(inputs).map(([name, files]) => [
      name,
      [files].flat().map((file: string) => replace(file)),
    ]),
  );
}

export function readsStandardInput(inputs: GivenInputs): boolean {
  let isRead = false;
  replaced(inputs, (file) => {
    isRead ||= file === "-";
    return file;
  });
  return isRead;
}
