<?php
// Library: Laravel's Cache::lock
// Install: debian php-illuminate-cache php-illuminate-redis php-redis php-cli
// Service: redis
// Source:  https://github.com/laravel/framework/tree/v8.83.26/src/Illuminate/Cache
// Claims:  lease
// Outdated: Debian 12's version
require 'Illuminate/Redis/autoload.php';
require 'Illuminate/Cache/autoload.php';
require 'worker.php';

$redis = new Illuminate\Redis\RedisManager(null, 'phpredis', ['default' => ['host' => 'redis', 'port' => 6379]]);
$cache = new Illuminate\Cache\RedisStore($redis);

repeat(fn() => $cache->lock('job', 10)->block(600, 'change'));
