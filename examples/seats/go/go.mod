module seats

go 1.27
