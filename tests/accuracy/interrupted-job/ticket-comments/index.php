<?php
// Stores comments on support tickets. A comment must be saved even if indexing it fails.

declare(strict_types=1);

function indexComment(PDO $db, int $id, string $body): void
{
    $useSavepoint = getenv('VARIANT') !== 'wrong';
    if ($useSavepoint) {
        $db->exec('SAVEPOINT hints');
    }
    try {
        $db->prepare("INSERT INTO search_hints VALUES (?, to_tsvector('simple', ?))")
            ->execute([$id, $body]);
    } catch (PDOException $error) {
        error_log("comment $id is not indexed: {$error->getMessage()}");
        if ($useSavepoint) {
            $db->exec('ROLLBACK TO SAVEPOINT hints');
        }
    }
}

if (!preg_match('#^/tickets/(\d+)/comments/(\d+)$#', $_SERVER['REQUEST_URI'], $path)) {
    http_response_code(404);
    exit;
}
[$ticket, $id] = [(int) $path[1], (int) $path[2]];
$body = (string) ($_POST['body'] ?? '');

try {
    $url = parse_url(getenv('DATABASE_URL'));
    $name = ltrim($url['path'], '/');
    $db = new PDO("pgsql:host={$url['host']};dbname=$name", $url['user'], $url['pass'], [
        PDO::ATTR_EMULATE_PREPARES => true,
        PDO::ATTR_TIMEOUT => 3,
    ]);
    $db->beginTransaction();
    $db->prepare('INSERT INTO comments VALUES (?, ?, ?) ON CONFLICT DO NOTHING')
        ->execute([$id, $ticket, $body]);
    indexComment($db, $id, $body);
    $db->commit();
    http_response_code(201);
} catch (PDOException $error) {
    http_response_code(503);
    error_log("cannot save comment $id: {$error->getMessage()}");
}
