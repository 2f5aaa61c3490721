<?php
// Registers a blood sample, and assigns it the next position in the laboratory's rack.

declare(strict_types=1);

function connect(): mysqli
{
    $url = parse_url(getenv('DATABASE_URL'));
    $db = mysqli_init();
    $db->options(MYSQLI_OPT_CONNECT_TIMEOUT, 2);
    $db->options(MYSQLI_OPT_READ_TIMEOUT, 4);
    $db->real_connect($url['host'], $url['user'], $url['pass'], ltrim($url['path'], '/'));
    $db->query('SET wait_timeout = 5');
    return $db;
}

function withLock(mysqli $db, callable $work): void
{
    if ((int) $db->query("SELECT GET_LOCK('rack', 3)")->fetch_column() !== 1) {
        throw new RuntimeException('the rack is busy');
    }
    try {
        $work();
    } finally {
        $db->query("SELECT RELEASE_LOCK('rack')");
    }
}

function inTransaction(mysqli $db, callable $work): void
{
    $db->begin_transaction();
    $work();
    usleep(25_000); // Simulates the hooks that run before each commit.
    $db->query("INSERT INTO audit_log (action) VALUES ('sample registered')");
    $db->commit();
}

if ($_SERVER['REQUEST_URI'] !== '/samples' || !isset($_POST['barcode'])) {
    http_response_code(400);
    exit;
}
try {
    $db = connect();
    $register = function () use ($db): void {
        $last = (int) $db->query('SELECT MAX(slot) FROM samples')->fetch_column();
        $db->execute_query('INSERT INTO samples VALUES (?, ?)', [$_POST['barcode'], $last + 1]);
    };
    if (getenv('VARIANT') === 'wrong') {
        inTransaction($db, fn () => withLock($db, $register));
    } else {
        withLock($db, fn () => inTransaction($db, $register));
    }
    http_response_code(201);
} catch (RuntimeException $error) {
    http_response_code(503);
    error_log("the registration failed: {$error->getMessage()}");
}
