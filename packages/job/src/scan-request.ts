/** The part of an input that a stage needs. It is a hint: a reader may return more. */
export interface ScanRequest {
  /** The fields that the stage uses. A reader may leave out others, unless that could hide a bad record. Default: all. */
  readonly columns?: readonly string[] | undefined;
}
