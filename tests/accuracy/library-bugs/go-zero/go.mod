module worker

go 1.19

require github.com/zeromicro/go-zero v1.3.1
