<?php // What the PHP programs here have in common: the work that each does under its lock.

function ask(string $method, int $number = 0): int {
    $http = ['method' => $method, 'header' => 'Content-Type: text/plain', 'content' => "$number"];
    return (int) file_get_contents('http://resource/counter', false, stream_context_create(['http' => $http]));
}

/** Adds one to a number that everybody changes, and takes its time for it. */
function change(): void {
    global $argv;
    echo '{"holds": "job"}', "\n";
    $count = ask('GET');
    usleep(1_000_000 * ($argv[1] ?? 2));
    ask('PUT', $count + 1);
    echo '{"releases": "job"}', "\n";
}

/** For good, as services do, with a rest in which others get their turn. */
function repeat(callable $once): void {
    while (true) {
        echo '{"wants": "job"}', "\n";
        try {
            $once();
        } catch (Throwable $error) {  // the library has told its user that something went wrong
            echo '{"lost": "job"} ', get_class($error), ': ', $error->getMessage(), "\n";
        }
        usleep(300_000);
    }
}
