<?php
// Receives deposit events from a bank, which sends each event again until it is acknowledged.

declare(strict_types=1);

function record(int $event, int $cents): void
{
    $url = parse_url(getenv('DATABASE_URL'));
    $source = "pgsql:host={$url['host']};dbname=" . ltrim($url['path'], '/');
    $db = new PDO($source, $url['user'], $url['pass'], [PDO::ATTR_TIMEOUT => 3]);
    $db->exec("SET idle_in_transaction_session_timeout = '5s'");
    $db->beginTransaction();
    $db->exec("INSERT INTO deposits VALUES ($event, $cents) ON CONFLICT DO NOTHING");
    $db->exec("INSERT INTO webhook_log (event) VALUES ($event)");
    $db->commit();
}

function receive(Redis $redis, int $event, int $cents): string
{
    $wrong = getenv('VARIANT') === 'wrong';
    $key = "webhook:seen:$event";
    $seen = $wrong ? !$redis->set($key, '1', ['nx', 'ex' => 86400]) : $redis->get($key) === '1';
    if ($redis->getLastError() !== null) {
        throw new RedisException($redis->getLastError());
    }
    if ($seen) {
        return 'duplicate';
    }
    record($event, $cents);
    if (!$wrong) {
        $redis->set($key, '1', ['ex' => 86400]);
    }
    return 'recorded';
}

$event = (int) ($_POST['event'] ?? -1);
$cents = (int) ($_POST['cents'] ?? 0);
if ($_SERVER['REQUEST_URI'] !== '/webhooks' || $event < 0 || $cents < 1) {
    http_response_code(400);
    exit;
}

try {
    $redis = new Redis();
    $redis->connect(parse_url(getenv('REDIS_URL'), PHP_URL_HOST), 6379, 2, null, 0, 2);
    $redis->incr('stats:webhooks');
    echo receive($redis, $event, $cents), "\n";
} catch (PDOException | RedisException $error) {
    http_response_code(503);
    error_log("event $event failed: {$error->getMessage()}");
}
