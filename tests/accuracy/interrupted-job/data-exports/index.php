<?php
// Queues a customer's data export. On the command line, it runs a worker that builds the exports.

declare(strict_types=1);

function connect(): mysqli
{
    $url = parse_url(getenv('DATABASE_URL'));
    $db = mysqli_init();
    $db->options(MYSQLI_OPT_CONNECT_TIMEOUT, 2);
    $db->options(MYSQLI_OPT_READ_TIMEOUT, 3);
    $db->real_connect($url['host'], $url['user'], $url['pass'], ltrim($url['path'], '/'));
    return $db;
}

function work(mysqli $db, string $worker): bool
{
    $mine = "SELECT id FROM exports WHERE state = 'running' AND worker = '$worker' LIMIT 1";
    $id = $db->query($mine)->fetch_column();
    if ($id === false) {
        $available = "state = 'queued'";
        if (getenv('VARIANT') !== 'wrong') {
            $available .= " OR (state = 'running' AND started < NOW() - INTERVAL 4 SECOND)";
        }
        $db->query("UPDATE exports SET state = 'running', worker = '$worker', started = NOW()
                    WHERE $available ORDER BY id LIMIT 1");
        return $db->affected_rows === 1;
    }
    usleep(120_000); // Simulates building the archive.
    $db->query("UPDATE exports SET state = 'ready', file = 'export-$id.zip' WHERE id = $id");
    $db->query("INSERT INTO worker_log (worker, export) VALUES ('$worker', $id)");
    return true;
}

if (PHP_SAPI === 'cli') {
    $worker = bin2hex(random_bytes(6));
    while (true) {
        try {
            $db ??= connect();
            if (work($db, $worker)) {
                continue;
            }
        } catch (mysqli_sql_exception $error) {
            error_log("the worker will reconnect: {$error->getMessage()}");
            $db = null;
        }
        usleep(400_000);
    }
}

if ($_SERVER['REQUEST_URI'] !== '/exports' || !isset($_POST['id'])) {
    http_response_code(400);
    exit;
}
try {
    $id = (int) $_POST['id'];
    connect()->query("INSERT INTO exports (id, state) VALUES ($id, 'queued')");
    http_response_code(202);
} catch (mysqli_sql_exception $error) {
    http_response_code(503);
    error_log("the export was not queued: {$error->getMessage()}");
}
