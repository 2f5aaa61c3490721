<?php
// Buffers the passages of a toll gate in Redis. On the command line, it moves them to the database.

declare(strict_types=1);

function buffer(): Redis
{
    $redis = new Redis();
    $redis->connect('redis', 6379, 2, null, 0, 2);
    return $redis;
}

function database(): mysqli
{
    $url = parse_url(getenv('DATABASE_URL'));
    $db = mysqli_init();
    $db->options(MYSQLI_OPT_CONNECT_TIMEOUT, 2);
    $db->options(MYSQLI_OPT_READ_TIMEOUT, 3);
    $db->real_connect($url['host'], $url['user'], $url['pass'], ltrim($url['path'], '/'));
    return $db;
}

function flushPassages(Redis $redis): void
{
    $passages = $redis->hGetAll('passages:pending');
    if (!$passages) {
        return;
    }
    $db = database();
    foreach ($passages as $id => $axles) {
        usleep(10_000); // Simulates looking up the tariff.
        $db->execute_query('INSERT IGNORE INTO passages VALUES (?, ?)', [$id, 150 * (int) $axles]);
    }
    $db->execute_query('INSERT INTO flush_log (size) VALUES (?)', [count($passages)]);
    if (getenv('VARIANT') === 'wrong') {
        $redis->del('passages:pending');
    } else {
        $redis->hDel('passages:pending', ...array_map('strval', array_keys($passages)));
    }
}

while (PHP_SAPI === 'cli') {
    try {
        flushPassages(buffer());
    } catch (RedisException | mysqli_sql_exception $error) {
        error_log("the next flush will retry: {$error->getMessage()}");
    }
    usleep(500_000);
}

if ($_SERVER['REQUEST_URI'] !== '/passages' || !isset($_POST['id'], $_POST['axles'])) {
    http_response_code(400);
    exit;
}
try {
    $redis = buffer();
    $redis->set('gate:last-seen', time());
    $stored = $redis->hSet('passages:pending', $_POST['id'], $_POST['axles']);
    http_response_code($stored === false ? 503 : 202);
} catch (RedisException $error) {
    http_response_code(503);
    error_log("the passage may be missing: {$error->getMessage()}");
}
