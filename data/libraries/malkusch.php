<?php
// Library: malkusch/lock on Redis
// Install: debian php-malkusch-lock php-redis php-cli
// Service: redis
// Source:  https://github.com/php-lock/lock/tree/v2.2.1
// Claims:  lease
require 'Malkusch/Lock/autoload.php';
require 'worker.php';

$redis = new Redis();
$redis->connect('redis');

repeat(fn() => (new malkusch\lock\mutex\PHPRedisMutex([$redis], 'job', 10))->synchronized('change'));
