<?php
// Packs a meal kit, and subtracts its ingredients from the pantry.

declare(strict_types=1);

const RECIPES = [
    ['rice' => 200, 'beans' => 150, 'onion' => 50],
    ['onion' => 80, 'tomato' => 300, 'rice' => 120],
    ['tomato' => 250, 'beans' => 200],
];

function pack_kit(PDO $db, int $kit): void
{
    $ingredients = RECIPES[$kit % count(RECIPES)];
    if (getenv('VARIANT') !== 'wrong') {
        ksort($ingredients);
    }
    $subtract = $db->prepare('UPDATE pantry SET grams = grams - ? WHERE ingredient = ?');
    $record = $db->prepare('INSERT INTO portions VALUES (?, ?, ?)');
    $db->beginTransaction();
    foreach ($ingredients as $ingredient => $grams) {
        $subtract->execute([$grams, $ingredient]);
        $record->execute([$kit, $ingredient, $grams]);
        usleep(15_000); // Simulates calculating the nutrition label.
    }
    $db->commit();
}

if (!preg_match('#^/kits/(\d+)$#', $_SERVER['REQUEST_URI'], $match)) {
    http_response_code(404);
    exit;
}

try {
    $url = parse_url(getenv('DATABASE_URL'));
    $source = "pgsql:host={$url['host']};dbname=" . ltrim($url['path'], '/');
    $db = new PDO($source, $url['user'], $url['pass'], [PDO::ATTR_TIMEOUT => 3]);
    $db->exec("SET idle_in_transaction_session_timeout = '5s'");
    $db->exec("UPDATE metrics SET total = total + 1 WHERE name = 'requests'");
    pack_kit($db, (int) $match[1]);
    http_response_code(201);
} catch (PDOException $error) {
    http_response_code(503);
    error_log("kit $match[1] was not packed: {$error->getMessage()}");
}
