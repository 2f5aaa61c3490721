<?php
ini_set('display_errors', '0');

function call(string $command): int
{
    $link = fsockopen('cache', 6379);
    fwrite($link, "$command\r\n");
    $reply = (string) fgets($link);
    return preg_match('/^[:+]/', $reply) ? (int) substr($reply, 1) : throw new Exception($reply);
}

call(getenv('VARIANT') === 'right' ? 'INCR likes' : 'SET likes ' . (call('INCRBY likes 0') + 1));
