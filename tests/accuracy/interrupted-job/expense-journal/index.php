<?php
// Posts an expense to a double-entry journal, through a database class that reconnects.

declare(strict_types=1);

final class Database
{
    private const CONNECTION_LOST = [2006, 2013];

    private ?mysqli $link = null;
    private bool $inTransaction = false;

    public function execute(string $sql): void
    {
        try {
            ($this->link ??= $this->connect())->query($sql);
        } catch (mysqli_sql_exception $error) {
            $mayRetry = getenv('VARIANT') === 'wrong' || !$this->inTransaction;
            if (!$mayRetry || !in_array($error->getCode(), self::CONNECTION_LOST, true)) {
                throw $error;
            }
            error_log("reconnecting after an error: {$error->getMessage()}");
            $this->link = $this->connect();
            $this->link->query($sql);
        }
    }

    public function transaction(callable $work): void
    {
        $this->execute('BEGIN');
        $this->inTransaction = true;
        $work();
        $this->execute('COMMIT');
        $this->inTransaction = false;
    }

    private function connect(): mysqli
    {
        $url = parse_url(getenv('DATABASE_URL'));
        $link = new mysqli($url['host'], $url['user'], $url['pass'], ltrim($url['path'], '/'));
        $link->query('SET SESSION innodb_lock_wait_timeout = 2, idle_transaction_timeout = 5');
        return $link;
    }
}

$id = (int) ($_POST['id'] ?? -1);
$cents = (int) ($_POST['cents'] ?? 0);
if ($_SERVER['REQUEST_URI'] !== '/expenses' || $id < 0 || $cents < 1) {
    http_response_code(400);
    exit;
}

try {
    $db = new Database();
    $db->execute("INSERT INTO request_log (path) VALUES ('/expenses')");
    $db->transaction(function () use ($db, $id, $cents): void {
        $db->execute("INSERT INTO journal VALUES ($id, 'travel', $cents)");
        $db->execute("INSERT INTO journal VALUES ($id, 'cash', -$cents)");
    });
    http_response_code(201);
} catch (mysqli_sql_exception $error) {
    http_response_code(503);
    error_log("expense $id failed: {$error->getMessage()}");
}
