<?php // What the PHP programs here have in common: the work that each does under its lock.

function ask(string $method, int $number = 0): int {
    $http = ['method' => $method, 'header' => 'Content-Type: text/plain', 'content' => "$number"];
    return (int) file_get_contents('http://resource/counter', false, stream_context_create(['http' => $http]));
}

/** The library has told its user that something went wrong. */
function lost(Throwable $error): void {
    echo '{"lost": "job"} ', get_class($error), ': ', $error->getMessage(), "\n";
}

/** Slowly increments a shared counter. The library's check, $isHeld, runs before the write. */
function change(?callable $isHeld = null): void {
    global $argv;
    echo '{"holds": "job"}', "\n";
    try {
        $count = ask('GET');
        usleep(1_000_000 * ($argv[1] ?? 2));
        if ($isHeld !== null && !$isHeld()) {
            throw new RuntimeException('the lock is no longer held');
        }
        ask('PUT', $count + 1);
    } catch (Throwable $error) {
        lost($error);  // before the caller releases the lock
        throw $error;
    }
    echo '{"releases": "job"}', "\n";
}

/** For good, as services do, with a rest in which others get their turn. */
function repeat(callable $once): void {
    while (true) {
        echo '{"wants": "job"}', "\n";
        try {
            $once();
        } catch (Throwable $error) {
            lost($error);
        }
        usleep(300_000);
    }
}
