/** The parts of the clouds' own libraries that Fanfold uses. They are optional, and users install them if they need them. */

declare module "@aws-sdk/credential-providers" {
  export function fromNodeProviderChain(options: {
    readonly clientConfig: { readonly region: string };
    readonly profile?: string;
  }): () => Promise<{
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken?: string;
    readonly expiration?: Date;
  }>;
}

declare module "@azure/identity" {
  export class DefaultAzureCredential {
    getToken(scope: string): Promise<{ readonly token: string; readonly expiresOnTimestamp: number }>;
  }
}

declare module "google-auth-library" {
  export class GoogleAuth {
    constructor(options: { readonly scopes: string });
    getClient(): Promise<{
      readonly credentials: { readonly expiry_date?: number | null };
      getAccessToken(): Promise<{ readonly token?: string | null }>;
    }>;
  }
}
