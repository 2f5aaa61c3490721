// Jest provides this function to every test file.
declare function test(name: string, body: () => void): void;
