<?php
// Adds a photo to a shared album. The album's layout is a JSON document.

declare(strict_types=1);

function connect(): PDO
{
    $url = parse_url(getenv('DATABASE_URL'));
    $name = ltrim($url['path'], '/');
    $source = "pgsql:host={$url['host']};dbname=$name;tcp_user_timeout=3000";
    $db = new PDO($source, $url['user'], $url['pass'], [PDO::ATTR_TIMEOUT => 3]);
    $db->exec("SET lock_timeout = '3s'; SET idle_in_transaction_session_timeout = '5s'");
    return $db;
}

function addPhoto(PDO $db, int $album, int $photo): void
{
    $lock = getenv('VARIANT') === 'wrong' ? '' : ' FOR UPDATE';
    $db->beginTransaction();
    $db->prepare('INSERT INTO photos VALUES (?, ?)')->execute([$photo, "photo-$photo.jpg"]);
    $read = $db->prepare("SELECT layout FROM albums WHERE id = ?$lock");
    $read->execute([$album]);
    $layout = json_decode($read->fetchColumn(), true);
    $layout['photos'][] = $photo;
    $layout['cover'] ??= $photo;
    usleep(30_000); // Simulates arranging the pages.
    $db->prepare('UPDATE albums SET layout = ?, changed = now() WHERE id = ?')
        ->execute([json_encode($layout), $album]);
    $db->commit();
}

if ($_SERVER['REQUEST_URI'] !== '/photos' || !isset($_POST['photo'])) {
    http_response_code(400);
    exit;
}
try {
    $photo = (int) $_POST['photo'];
    $db = connect();
    $db->exec("UPDATE usage SET calls = calls + 1 WHERE endpoint = 'photos'");
    addPhoto($db, intdiv($photo, 10) % 3, $photo);
    http_response_code(201);
} catch (PDOException $error) {
    http_response_code(503);
    error_log("the upload failed: {$error->getMessage()}");
}
