<?php
// Rebuilds the sitemap periodically, on one host at a time. Usage: php worker.php wrong|right

declare(strict_types=1);

const KEY = 'lock:sitemap';
const LEASE_MS = 2000;
const REVISION_URL = 'http://resource/sitemap-revision';
const RELEASE = <<<'LUA'
    if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end
    return 0
    LUA;

function report(string $event): void
{
    echo json_encode([$event => 'sitemap']), "\n";
}

function connect(): Redis
{
    $redis = new Redis();
    $redis->connect('redis', 6379, 1.0, null, 0, 1.0);
    return $redis;
}

function tryAcquire(Redis $redis, string $owner, bool $wrong): bool
{
    if (!$wrong) {
        return $redis->set(KEY, $owner, ['nx', 'px' => LEASE_MS]) === true;
    }
    if (!$redis->setnx(KEY, $owner)) {
        return false;
    }
    $redis->pexpire(KEY, LEASE_MS);
    return true;
}

function acquire(bool $wrong): string
{
    $redis = null;
    while (true) {
        $owner = bin2hex(random_bytes(16));
        try {
            $redis ??= connect();
            if (tryAcquire($redis, $owner, $wrong)) {
                return $owner;
            }
        } catch (RedisException $error) {
            error_log("cannot acquire the lock: {$error->getMessage()}");
            $redis = null;
        }
        usleep(random_int(50_000, 150_000));
    }
}

function send(string $method, string $body = ''): string|false
{
    return @file_get_contents(REVISION_URL, false, stream_context_create(['http' => [
        'method' => $method,
        'header' => 'Content-Type: text/plain',
        'content' => $body,
        'timeout' => 0.8,
    ]]));
}

function rebuild(): bool
{
    $revision = send('GET');
    if (!is_numeric($revision)) {
        return false;
    }
    usleep(80_000); // Simulates rendering.
    return send('PUT', (string) ((int) $revision + 1)) !== false;
}

for ($round = 0; $round < 8; $round++) {
    report('wants');
    $owner = acquire($argv[1] === 'wrong');
    report('holds');
    if (!rebuild()) {
        error_log('the rebuild failed');
    }
    report('releases');
    try {
        connect()->eval(RELEASE, [KEY, $owner], 1);
    } catch (RedisException $error) {
        error_log("cannot release the lock: {$error->getMessage()}");
    }
    usleep(random_int(250_000, 400_000));
}
