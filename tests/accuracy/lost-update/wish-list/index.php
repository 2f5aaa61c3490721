<?php
// Adds a product to a visitor's wish list, which is a JSON array under a named lock.

declare(strict_types=1);

const VISITOR = 42;

function lock(mysqli $db): bool
{
    $result = $db->query("SELECT GET_LOCK('visitor:" . VISITOR . "', 1)");
    if (getenv('VARIANT') === 'wrong') {
        return $result->num_rows === 1;
    }
    return (int) $result->fetch_column() === 1;
}

function add(mysqli $db, int $product): void
{
    $stored = $db->query('SELECT products FROM wish_lists WHERE visitor = ' . VISITOR);
    $products = json_decode($stored->fetch_column());
    $products[] = $product;
    usleep(15_000); // Simulates rendering the page.
    $text = $db->real_escape_string(json_encode($products));
    $db->query("UPDATE wish_lists SET products = '$text' WHERE visitor = " . VISITOR);
}

if ($_SERVER['REQUEST_URI'] !== '/wishes' || !isset($_POST['product'])) {
    http_response_code(400);
    exit;
}

try {
    $url = parse_url(getenv('DATABASE_URL'));
    $db = new mysqli($url['host'], $url['user'], $url['pass'], ltrim($url['path'], '/'));
    $db->query('SET SESSION wait_timeout = 10');
    $db->query("UPDATE page_hits SET hits = hits + 1 WHERE page = 'wishes'");
    if (!lock($db)) {
        http_response_code(429);
        exit;
    }
    add($db, (int) $_POST['product']);
    $db->query("SELECT RELEASE_LOCK('visitor:" . VISITOR . "')");
    http_response_code(201);
} catch (mysqli_sql_exception $error) {
    http_response_code(503);
    error_log("the request failed: {$error->getMessage()}");
}
