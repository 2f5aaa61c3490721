module keyrotation

go 1.19
