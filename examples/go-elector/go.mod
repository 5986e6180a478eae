module example.com/elector

go 1.27.0
