<?php
// Library: malkusch/lock on Redis
// Install: debian php-malkusch-lock php-redis php-cli
// Service: redis
// Source:  https://github.com/php-lock/lock/tree/v2.2.1
// Claims:  lease
// Outdated: Debian 12's version
require 'Malkusch/Lock/autoload.php';
require 'worker.php';

repeat(function () {
    // Each request of a PHP application opens its own connection. A broken one stays broken.
    $redis = new Redis();
    $redis->connect('redis');
    (new malkusch\lock\mutex\PHPRedisMutex([$redis], 'job', 10))->synchronized('change');
});
