module spread

go 1.27
