apiVersion: example.com/v1
kind: Website
metadata:
  name: blog
spec:
  image: example.com/server:1.0
  title: Notes
  ingress:
    host: blog.example.com
