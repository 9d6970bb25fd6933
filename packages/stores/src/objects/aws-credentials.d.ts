/**
 * The part of AWS's library that Fanfold uses. The library is optional, and users install it if they need it.
 */
declare module "@aws-sdk/credential-providers" {
  export function fromNodeProviderChain(options: {
    readonly clientConfig: { readonly region: string };
  }): () => Promise<{
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken?: string;
    readonly expiration?: Date;
  }>;
}
