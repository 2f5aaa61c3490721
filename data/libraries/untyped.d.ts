// Some packages come without types.
declare module "*";
