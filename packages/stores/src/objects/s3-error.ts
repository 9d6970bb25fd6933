/** An error response of S3, or a failure to reach it. It contains no signed data. */
export class S3Error extends Error {
  /** The HTTP status; 0 if there was no response. */
  readonly status: number;
  /** The error code, such as `NoSuchBucket` or `ECONNREFUSED`. */
  readonly code: string;
  readonly endpoint: string;

  constructor(
    message: string,
    about: {
      readonly status: number;
      readonly code: string;
      readonly endpoint: string;
      readonly cause?: unknown;
    },
  ) {
    super(message, { cause: about.cause });
    this.status = about.status;
    this.code = about.code;
    this.endpoint = about.endpoint;
  }
}

/** Whether the code is one of OpenSSL's for a certificate that cannot be verified. */
export function isUntrusted(code: string): boolean {
  return /CERT|UNABLE_TO_VERIFY/.test(code);
}
