module downloadcounter

go 1.19
