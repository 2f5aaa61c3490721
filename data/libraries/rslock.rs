// Library:  rslock
// Install:  cargo rslock@0.10.0 tokio@1.55.1
// Features: rslock/tokio-comp tokio/macros tokio/rt-multi-thread
// Service:  redis
// Servers:  5
// Source:   https://github.com/hexcowboy/redlock-async-rs
// Claims:   lease
mod worker;

#[tokio::main]
async fn main() {
    let manager = rslock::LockManager::new(worker::redis_urls());
    worker::repeat(async || {
        let guard = manager.acquire("job", worker::LEASE).await?;
        let outcome = worker::change(async || Ok(!manager.is_freed(&guard.lock).await?)).await;
        guard.release().await;
        outcome
    })
    .await
}
