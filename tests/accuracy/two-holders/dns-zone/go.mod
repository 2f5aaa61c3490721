module dnszone

go 1.19
