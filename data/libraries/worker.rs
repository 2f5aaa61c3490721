//! The work that each Rust program here does under its lock. install.sh builds each program
//! together with this file.
use std::error::Error;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;
use std::{env, thread};

pub type Outcome<T = ()> = Result<T, Box<dyn Error>>;

pub const LEASE: Duration = Duration::from_secs(10);

/// The URLs of the independent servers, for a library whose file has a `Servers` line.
pub fn redis_urls() -> Vec<String> {
    let hosts = env::var("LOCKSTEP_SERVERS").unwrap_or("redis".into());
    hosts.split(',').map(|host| format!("redis://{host}")).collect()
}

fn say(what: &str) {
    println!(r#"{{"{what}": "job"}}"#);
}

fn ask(method: &str, body: &str) -> Outcome<String> {
    let mut resource = TcpStream::connect("resource:80")?;
    let headers = format!("Host: resource\r\nConnection: close\r\nContent-Length: {}", body.len());
    let request = format!("{method} /counter HTTP/1.1\r\n{headers}\r\n\r\n{body}");
    resource.write_all(request.as_bytes())?;
    let mut response = String::new();
    resource.read_to_string(&mut response)?;
    Ok(response.split_once("\r\n\r\n").ok_or("incomplete response")?.1.trim().into())
}

fn lost(why: &dyn Error) {
    println!(r#"{{"lost": "job"}} {why}"#);
}

async fn increment(is_held: impl AsyncFn() -> Outcome<bool>) -> Outcome {
    let work = env::args().nth(1).map_or(Ok(2.0), |seconds| seconds.parse())?;
    let count: u64 = ask("GET", "")?.parse()?;
    thread::sleep(Duration::from_secs_f64(work));
    if !is_held().await? {
        return Err("the lock is no longer held".into());
    }
    ask("PUT", &(count + 1).to_string())?;
    Ok(())
}

/// Slowly increments a shared counter. `is_held` is the library's check of the lock, which runs
/// before the write.
pub async fn change(is_held: impl AsyncFn() -> Outcome<bool>) -> Outcome {
    say("holds");
    let outcome = increment(is_held).await;
    match &outcome {
        Ok(()) => say("releases"),
        Err(error) => lost(error.as_ref()), // before the caller releases the lock
    }
    outcome
}

/// Loops forever, with a rest in which other clients can acquire the lock.
pub async fn repeat(once: impl AsyncFn() -> Outcome) {
    loop {
        say("wants");
        if let Err(error) = once().await {
            lost(error.as_ref());
        }
        thread::sleep(Duration::from_millis(300));
    }
}
