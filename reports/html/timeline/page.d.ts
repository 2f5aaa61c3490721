// What page.html puts around the scripts of the page.

/** Makes the chart, its tables and all that belongs to them. */
declare function showEverything(): Promise<void>;
