<?php
// Books a 30-minute appointment with a doctor, if the doctor is free at that time.

declare(strict_types=1);

const DOCTOR = 7;
const MINUTES = 30;

function run(PDO $db, string $statement, int ...$values): PDOStatement
{
    $query = $db->prepare($statement);
    $query->execute($values);
    return $query;
}

function book(PDO $db, int $patient, int $start): bool
{
    $lock = getenv('VARIANT') === 'wrong' ? '' : ' FOR UPDATE';
    $fee = run($db, "SELECT fee FROM doctors WHERE id = ?$lock", DOCTOR)->fetchColumn();
    $overlapping = 'SELECT count(*) FROM appointments WHERE doctor = ? AND starts < ? AND ends > ?';
    if (run($db, $overlapping, DOCTOR, $start + MINUTES, $start)->fetchColumn() > 0) {
        return false;
    }
    usleep(30_000); // Simulates checking the patient's insurance.
    $insert = 'INSERT INTO appointments (doctor, patient, starts, ends, fee) VALUES (?,?,?,?,?)';
    run($db, $insert, DOCTOR, $patient, $start, $start + MINUTES, $fee);
    return true;
}

if ($_SERVER['REQUEST_URI'] !== '/appointments' || !isset($_POST['patient'], $_POST['slot'])) {
    http_response_code(400);
    exit;
}

try {
    $url = parse_url(getenv('DATABASE_URL'));
    $source = "pgsql:host={$url['host']};dbname=" . ltrim($url['path'], '/');
    $db = new PDO($source, $url['user'], $url['pass'], [PDO::ATTR_TIMEOUT => 3]);
    $db->exec("SET idle_in_transaction_session_timeout = '5s'");
    run($db, 'INSERT INTO access_log (patient) VALUES (?)', (int) $_POST['patient']);
    $db->beginTransaction();
    $booked = book($db, (int) $_POST['patient'], 20 * (int) $_POST['slot']);
    $db->commit();
    http_response_code($booked ? 201 : 409);
} catch (PDOException $error) {
    http_response_code(503);
    error_log("the booking failed: {$error->getMessage()}");
}
