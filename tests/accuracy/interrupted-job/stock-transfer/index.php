<?php
// Moves stock from the depot to the store, and retries after a failed statement.

declare(strict_types=1);

const ATTEMPTS = 3;

function transfer(mysqli $db, int $units): void
{
    for ($attempt = 1;; $attempt++) {
        try {
            $db->begin_transaction();
            $db->query("UPDATE stock SET units = units - $units WHERE site = 'depot'");
            $db->query("UPDATE stock SET units = units + $units WHERE site = 'store'");
            break;
        } catch (mysqli_sql_exception $error) {
            if ($attempt === ATTEMPTS) {
                throw $error;
            }
            error_log("attempt $attempt failed: {$error->getMessage()}");
            if (getenv('VARIANT') !== 'wrong') {
                $db->query('ROLLBACK');
            }
            usleep(50_000 * $attempt);
        }
    }
    // A failed commit is not retried, because it may have taken effect.
    $db->query('COMMIT');
}

$units = (int) ($_POST['units'] ?? 0);
if ($_SERVER['REQUEST_URI'] !== '/transfers' || $units < 1) {
    http_response_code(400);
    exit;
}

try {
    $url = parse_url(getenv('DATABASE_URL'));
    $db = new mysqli($url['host'], $url['user'], $url['pass'], ltrim($url['path'], '/'));
    $db->query('SET SESSION innodb_lock_wait_timeout = 2, idle_transaction_timeout = 5');
    transfer($db, $units);
    http_response_code(201);
} catch (mysqli_sql_exception $error) {
    http_response_code(503);
    error_log("the transfer failed: {$error->getMessage()}");
}
