module worker

go 1.19

require github.com/hashicorp/consul v0.5.2
