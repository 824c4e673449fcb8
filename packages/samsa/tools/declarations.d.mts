export declare const library: Readonly<Record<"index" | "client" | "streams" | "sql" | "connect" | "registry", string>>;
export declare function declarationsOf(name: keyof typeof library): Promise<string>;
export declare function publishedTypesOf(name: keyof typeof library): Promise<string>;
export declare function bundledDeclarations(path: string): Promise<string>;
