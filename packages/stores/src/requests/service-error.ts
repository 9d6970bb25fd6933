/** An error response of a storage service, or a failure to reach it. It contains no credentials and no signed data. */
export class ServiceError extends Error {
  /** The HTTP status; 0 if there was no response. */
  readonly status: number;
  /** The error code, such as `NoSuchBucket` or `ECONNREFUSED`. */
  readonly code: string;
  readonly endpoint: string;

  /** @param message says to a user what has gone wrong, and where */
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

/** Returns false if the service refuses a request, or does not implement it. */
export function isAccepted(request: Promise<unknown>): Promise<boolean> {
  return request.then(
    () => true,
    (error: unknown) =>
      error instanceof ServiceError && [400, 403, 404, 409, 412, 501].includes(error.status)
        ? false
        : Promise.reject(error),
  );
}
