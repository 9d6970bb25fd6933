/** What is measured of a kernel: the same work with it and without. */

/** Files of the same data as the other benchmarks', and a folder that is the process's own. */
export interface KernelInput {
  /** Text, lines of words as frequent as those of a language. */
  readonly words: string;
  /** An access log, as lines of JSON and as CSV with a header. */
  readonly logs: string;
  readonly csv: string;
  /** Records of 100 bytes, of which ten are the key. */
  readonly records: string;
  readonly dir: string;
}

export interface KernelWork {
  /** The calls of the binary that it is about. */
  readonly name: string;
  /** What is done; and what does it instead, where that is not what the same classes do without kernels. */
  readonly about: string;
  /** Whether the process that does without this kernel does without all of them. */
  readonly isWithoutAny?: boolean;
  /** Prepares for rounds, of which there are several. */
  prepare(input: KernelInput, isWith: boolean): RoundMaker | Promise<RoundMaker>;
}

/** Sets up what one round needs. */
export type RoundMaker = () => Round | Promise<Round>;

export interface Round {
  /** Only this is measured. */
  run(): unknown;
  /** Processor time of `run`, in ms, that both sides take for what is none of the kernel's work. */
  sparedMs?(): number;
  /** What came of it, which must be the same with the kernel and without; gives back what the round has taken. */
  answer(): string | number | Promise<string | number>;
}
